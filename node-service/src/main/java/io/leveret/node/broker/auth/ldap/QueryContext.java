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

/** What the queries of one login or check can see: the variables, and perhaps the directory. One thread. */
final class QueryContext {
    private final Variables variables;
    private final @Nullable Directory directory;
    private final Consumer<String> notes;
    private final Map<NestedGroups.Search, NestedGroups> groups = new HashMap<>();

    /**
     * The values of a string or an attribute.
     *
     * @param failure null if there are values, or if the entry has none
     */
    record OperandValues(List<String> values, @Nullable Outcome failure) {}

    private interface Lookup {
        Outcome at(String dn, Directory directory) throws RejectedException;
    }

    /** @param directory null for none, so that nothing blocks */
    QueryContext(Variables variables, @Nullable Directory directory, Consumer<String> notes) {
        this.variables = variables;
        this.directory = directory;
        this.notes = notes;
    }

    @Nullable
    String value(Variable variable) {
        return variables.get(variable);
    }

    Outcome noted(Outcome outcome, String note) {
        notes.accept(note);
        return outcome;
    }

    /** @param where a variable without a value, or a pattern that has one */
    Outcome lacksValue(Object where) {
        return variables.isAnyName() ? Outcome.UNKNOWN : noted(Outcome.ERROR, "a variable has no value in " + where);
    }

    OperandValues string(Template pattern, Syntax syntax) {
        String text = pattern.fill(variables::get, syntax);
        return text == null
                ? new OperandValues(List.of(), lacksValue(pattern))
                : new OperandValues(List.of(text), null);
    }

    OperandValues attribute(Template entry, String name) {
        String dn = entry.fill(variables::get, Syntax.DN);
        if (dn == null || directory == null) {
            return new OperandValues(List.of(), dn == null ? lacksValue(entry) : Outcome.UNKNOWN);
        }
        try {
            // As in RabbitMQ, an entry below the DN may have the attribute.
            Map<String, List<String>> found = directory.read(dn, Directory.Depth.SUBTREE, name);
            if (!found.isEmpty() && !found.containsKey(name)) {
                return new OperandValues(
                        List.of(), misspelt(name, found.keySet().iterator().next()));
            }
            List<String> values = found.getOrDefault(name, List.of());
            // The attribute could be a secret, so a note never has its values.
            notes.accept(dn + " has " + values.size() + " values of " + name);
            return new OperandValues(values, null);
        } catch (RejectedException e) {
            return new OperandValues(List.of(), failed(dn, e));
        }
    }

    Outcome exists(Template entry) {
        return ask(entry, (dn, server) -> {
            server.read(dn, Directory.Depth.BASE, "objectClass");
            return noted(Outcome.YES, dn + " exists");
        });
    }

    Outcome isInGroup(Template group, String attribute) {
        return ask(
                group,
                (dn, server) -> membership(
                        dn,
                        !server.search(dn, Directory.Depth.BASE, attribute, List.of(userDn()))
                                .dns()
                                .isEmpty()));
    }

    Outcome isInNestedGroup(Template group, NestedGroups.Search search) {
        return ask(group, (dn, server) -> {
            NestedGroups known = groups.get(search);
            if (known == null) {
                known = NestedGroups.of(userDn(), search, server);
                groups.put(search, known);
            }
            return isAmong(dn, known);
        });
    }

    private Outcome isAmong(String dn, NestedGroups known) {
        if (known.dns().contains(dn)) {
            return membership(dn, true);
        }
        for (String each : known.dns()) {
            if (isSameEntry(dn, each)) {
                return misspelt(dn, each);
            }
        }
        return known.isComplete()
                ? membership(dn, false)
                : noted(
                        Outcome.ERROR,
                        "the search for " + dn + " reached the server's size limit, " + NestedGroups.GROUPS_MAX
                                + " groups or " + NestedGroups.LEVELS_MAX + " levels");
    }

    private static boolean isSameEntry(String dn, String other) {
        try {
            return DN.equals(dn, other);
        } catch (LDAPException noDn) {
            return false;
        }
    }

    /** RabbitMQ compares these as strings. A match would allow more than it does, and so would "no" inside a {@code not}. */
    private Outcome misspelt(String written, String stored) {
        return noted(Outcome.ERROR, "the query has " + written + ", but must spell it as the server does: " + stored);
    }

    private Outcome membership(String group, boolean isMember) {
        return noted(Outcome.of(isMember), (isMember ? "member of " : "not a member of ") + group);
    }

    private Outcome ask(Template entry, Lookup lookup) {
        String dn = entry.fill(variables::get, Syntax.DN);
        if (dn == null || directory == null) {
            return dn == null ? lacksValue(entry) : Outcome.UNKNOWN;
        }
        try {
            return lookup.at(dn, directory);
        } catch (RejectedException e) {
            return failed(dn, e);
        }
    }

    private Outcome failed(String dn, RejectedException e) {
        return noted(Outcome.ERROR, "the search for " + dn + " failed: " + e.reason());
    }

    private String userDn() {
        return Objects.requireNonNull(variables.dn());
    }
}
