package io.leveret.node.broker.auth.ldap;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.LDAPException;
import io.leveret.node.broker.auth.ldap.Template.Syntax;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The variables and the optional LDAP connection used to evaluate one login or access check. Not thread-safe. */
final class QueryContext {
    private final Variables variables;
    private final @Nullable Directory directory;
    private final Consumer<String> notes;
    private final Map<NestedGroups.Search, NestedGroups> groupCache = new HashMap<>();

    /** The values of a query operand, which may be empty. {@code failure} is null if the operand was resolved. */
    record Resolved(List<String> values, @Nullable Outcome failure) {}

    private interface Lookup {
        Outcome apply(String dn, Directory directory) throws RejectedException;
    }

    /** @param directory the LDAP server to search; null to evaluate offline, without blocking */
    QueryContext(Variables variables, @Nullable Directory directory, Consumer<String> notes) {
        this.variables = variables;
        this.directory = directory;
        this.notes = notes;
    }

    @Nullable
    String value(Variable variable) {
        return variables.get(variable);
    }

    Outcome withNote(Outcome outcome, String note) {
        notes.accept(note);
        return outcome;
    }

    /** @param source the unset variable, or a pattern that contains one */
    Outcome unset(Object source) {
        return variables.isAnyName()
                ? Outcome.UNKNOWN
                : withNote(Outcome.ERROR, "a variable has no value in " + source);
    }

    Resolved resolveString(Template pattern, Syntax syntax) {
        String text = pattern.expand(variables::get, syntax);
        return text == null ? new Resolved(List.of(), unset(pattern)) : new Resolved(List.of(text), null);
    }

    Resolved resolveAttribute(Template entry, String name) {
        String dn = entry.expand(variables::get, Syntax.DN);
        if (dn == null || directory == null) {
            return new Resolved(List.of(), dn == null ? unset(entry) : Outcome.UNKNOWN);
        }
        try {
            // As in RabbitMQ, the attribute may also come from an entry below the DN.
            Map<String, List<String>> found = directory.read(dn, Directory.Depth.SUBTREE, name);
            if (!found.isEmpty() && !found.containsKey(name)) {
                return new Resolved(
                        List.of(),
                        spellingMismatch(name, found.keySet().iterator().next()));
            }
            List<String> values = found.getOrDefault(name, List.of());
            // Report only the number of values, because the attribute could be a secret.
            notes.accept(dn + " has " + values.size() + " values of " + name);
            return new Resolved(values, null);
        } catch (RejectedException e) {
            return new Resolved(List.of(), searchError(dn, e));
        }
    }

    Outcome checkExists(Template entry) {
        return lookUp(entry, (dn, server) -> {
            server.read(dn, Directory.Depth.BASE, "objectClass");
            return withNote(Outcome.YES, dn + " exists");
        });
    }

    Outcome checkInGroup(Template group, String attribute) {
        return lookUp(
                group,
                (dn, server) -> membership(
                        dn,
                        !server.search(dn, Directory.Depth.BASE, attribute, List.of(userDn()))
                                .dns()
                                .isEmpty()));
    }

    Outcome checkInNestedGroup(Template group, NestedGroups.Search search) {
        return lookUp(group, (dn, server) -> {
            NestedGroups groups = groupCache.get(search);
            if (groups == null) {
                groups = NestedGroups.resolve(userDn(), search, server);
                groupCache.put(search, groups);
            }
            return checkMembership(dn, groups);
        });
    }

    private Outcome checkMembership(String dn, NestedGroups groups) {
        if (groups.dns().contains(dn)) {
            return membership(dn, true);
        }
        for (String groupDn : groups.dns()) {
            if (isSameEntry(dn, groupDn)) {
                return spellingMismatch(dn, groupDn);
            }
        }
        return groups.isComplete()
                ? membership(dn, false)
                : withNote(
                        Outcome.ERROR,
                        "the search for " + dn + " reached the server's size limit, " + NestedGroups.MAX_GROUPS
                                + " groups or " + NestedGroups.MAX_LEVELS + " levels");
    }

    private static boolean isSameEntry(String dn, String other) {
        try {
            return DN.equals(dn, other);
        } catch (LDAPException e) {
            return false;
        }
    }

    /**
     * Returns an error for a name that the server spells differently. RabbitMQ compares names as strings, so treating
     * it as a match could grant more access than RabbitMQ does. So could a plain mismatch inside {@code not}.
     */
    private Outcome spellingMismatch(String name, String actual) {
        return withNote(Outcome.ERROR, "the query has " + name + ", but must spell it as the server does: " + actual);
    }

    private Outcome membership(String group, boolean isMember) {
        return withNote(Outcome.of(isMember), (isMember ? "member of " : "not a member of ") + group);
    }

    private Outcome lookUp(Template entry, Lookup lookup) {
        String dn = entry.expand(variables::get, Syntax.DN);
        if (dn == null || directory == null) {
            return dn == null ? unset(entry) : Outcome.UNKNOWN;
        }
        try {
            return lookup.apply(dn, directory);
        } catch (RejectedException e) {
            return searchError(dn, e);
        }
    }

    private Outcome searchError(String dn, RejectedException e) {
        return withNote(Outcome.ERROR, "the search for " + dn + " failed: " + e.reason());
    }

    private String userDn() {
        return Objects.requireNonNull(variables.dn());
    }
}
