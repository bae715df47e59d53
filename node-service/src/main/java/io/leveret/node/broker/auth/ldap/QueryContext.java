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

/** The variables, and optionally the directory, for the queries of one login or check. Not thread-safe. */
final class QueryContext {
    private final Variables variables;
    private final @Nullable Directory directory;
    private final Consumer<String> notes;
    private final Map<NestedGroups.Search, NestedGroups> nestedGroupCache = new HashMap<>();

    /**
     * The values of a string or attribute operand.
     *
     * @param failure null if the operand was resolved, even if the entry has no values
     */
    record OperandValues(List<String> values, @Nullable Outcome failure) {}

    private interface Lookup {
        Outcome apply(String dn, Directory directory) throws RejectedException;
    }

    /** @param directory null to evaluate without the server, and so without blocking */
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
    Outcome unsetVariable(Object source) {
        return variables.isAnyName()
                ? Outcome.UNKNOWN
                : withNote(Outcome.ERROR, "a variable has no value in " + source);
    }

    OperandValues resolveString(Template pattern, Syntax syntax) {
        String text = pattern.expand(variables::get, syntax);
        return text == null
                ? new OperandValues(List.of(), unsetVariable(pattern))
                : new OperandValues(List.of(text), null);
    }

    OperandValues resolveAttribute(Template entry, String name) {
        String dn = entry.expand(variables::get, Syntax.DN);
        if (dn == null || directory == null) {
            return new OperandValues(List.of(), dn == null ? unsetVariable(entry) : Outcome.UNKNOWN);
        }
        try {
            // As in RabbitMQ, the attribute may also come from an entry below the DN.
            Map<String, List<String>> found = directory.read(dn, Directory.Depth.SUBTREE, name);
            if (!found.isEmpty() && !found.containsKey(name)) {
                return new OperandValues(
                        List.of(),
                        spellingMismatch(name, found.keySet().iterator().next()));
            }
            List<String> values = found.getOrDefault(name, List.of());
            // The attribute could be a secret, so its values are left out of the note.
            notes.accept(dn + " has " + values.size() + " values of " + name);
            return new OperandValues(values, null);
        } catch (RejectedException e) {
            return new OperandValues(List.of(), searchError(dn, e));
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
                (dn, server) -> membershipOutcome(
                        dn,
                        !server.search(dn, Directory.Depth.BASE, attribute, List.of(userDn()))
                                .dns()
                                .isEmpty()));
    }

    Outcome checkInNestedGroup(Template group, NestedGroups.Search search) {
        return lookUp(group, (dn, server) -> {
            NestedGroups nestedGroups = nestedGroupCache.get(search);
            if (nestedGroups == null) {
                nestedGroups = NestedGroups.resolve(userDn(), search, server);
                nestedGroupCache.put(search, nestedGroups);
            }
            return checkMembership(dn, nestedGroups);
        });
    }

    private Outcome checkMembership(String dn, NestedGroups nestedGroups) {
        if (nestedGroups.dns().contains(dn)) {
            return membershipOutcome(dn, true);
        }
        for (String groupDn : nestedGroups.dns()) {
            if (isSameEntry(dn, groupDn)) {
                return spellingMismatch(dn, groupDn);
            }
        }
        return nestedGroups.isComplete()
                ? membershipOutcome(dn, false)
                : withNote(
                        Outcome.ERROR,
                        "the search for " + dn + " reached the server's size limit, " + NestedGroups.MAX_GROUPS
                                + " groups or " + NestedGroups.MAX_LEVELS + " levels");
    }

    private static boolean isSameEntry(String dn, String other) {
        try {
            return DN.equals(dn, other);
        } catch (LDAPException invalidDn) {
            return false;
        }
    }

    /**
     * Returns an error for a name that is spelled differently on the server. RabbitMQ compares names as strings, so a
     * match would allow more than RabbitMQ does, and so would a mismatch inside {@code not}.
     */
    private Outcome spellingMismatch(String queryName, String serverName) {
        return withNote(
                Outcome.ERROR, "the query has " + queryName + ", but must spell it as the server does: " + serverName);
    }

    private Outcome membershipOutcome(String group, boolean isMember) {
        return withNote(Outcome.of(isMember), (isMember ? "member of " : "not a member of ") + group);
    }

    private Outcome lookUp(Template entry, Lookup lookup) {
        String dn = entry.expand(variables::get, Syntax.DN);
        if (dn == null || directory == null) {
            return dn == null ? unsetVariable(entry) : Outcome.UNKNOWN;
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
