package io.leveret.node.broker.auth.ldap;

import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.settings.ErlangTerm;
import io.leveret.model.settings.ErlangTerm.Atom;
import io.leveret.model.settings.ErlangTerm.Sequence;
import io.leveret.model.settings.ErlangTerm.Text;
import io.leveret.model.settings.ErlangTerm.Tuple;
import io.leveret.node.broker.auth.ldap.Query.Operand;
import io.leveret.node.broker.auth.ldap.Template.Syntax;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads queries from Erlang terms. Each {@link IllegalArgumentException} quotes the faulty term. Pure. */
final class QueryParser {
    private static final int QUOTED_MAX = 200;
    private static final String MEMBER = "member";

    private final @Nullable String groupBase;
    private boolean usesDirectory;
    private boolean usesGroupBase;

    QueryParser(@Nullable String groupBase) {
        this.groupBase = groupBase;
    }

    /** Whether any query that it has read can need the server. */
    boolean usesDirectory() {
        return usesDirectory;
    }

    boolean usesGroupBase() {
        return usesGroupBase;
    }

    /** The queries by their tags. A tag that is listed twice needs either of its queries. */
    Map<String, Query> tags(ErlangTerm term) {
        Map<String, Query> tags = new LinkedHashMap<>();
        for (ErlangTerm each : list(term, term)) {
            List<ErlangTerm> pair = parts(each, 2, 2, "{tag, Query}");
            if (!(pair.get(0) instanceof Atom tag)) {
                throw fault(each, "a tag is an atom, without double quotes");
            }
            tags.merge(tag.name(), query(pair.get(1)), (first, second) -> new Query.Or(List.of(first, second)));
        }
        return tags;
    }

    Query query(ErlangTerm term) {
        return switch (form(term)) {
            case "constant" -> constant(term);
            case "for" ->
                new Query.For(list(parts(term, 2, 2, "{for, [Cases]}").get(1), term).stream()
                        .map(this::branch)
                        .toList());
            case "not" ->
                new Query.Not(query(parts(term, 2, 2, "{'not', Query}").get(1)));
            case "and" -> new Query.And(queries(term));
            case "or" -> new Query.Or(queries(term));
            case "equals" -> {
                List<ErlangTerm> parts = parts(term, 3, 3, "{equals, String, String}");
                yield new Query.Equals(operand(parts.get(1), false), operand(parts.get(2), false));
            }
            case "match" -> {
                List<ErlangTerm> parts = parts(term, 3, 3, "{match, String, Regex}");
                yield new Query.Match(operand(parts.get(1), false), operand(parts.get(2), true));
            }
            case "exists" -> {
                Template entry = dn(parts(term, 2, 2, "{exists, DN}").get(1));
                yield at -> at.exists(entry);
            }
            case "in_group" -> {
                List<ErlangTerm> parts = parts(term, 2, 3, "{in_group, DN[, Attribute]}");
                Template group = dn(parts.get(1));
                String attribute = parts.size() > 2 ? text(parts.get(2)) : MEMBER;
                yield at -> at.isInGroup(group, attribute);
            }
            case "in_group_nested" -> nested(term);
            default ->
                throw fault(
                        term,
                        "expected constant, exists, in_group, in_group_nested, for, 'not', 'and', 'or', equals or match");
        };
    }

    private static String form(ErlangTerm term) {
        return term instanceof Tuple tuple
                        && !tuple.elements().isEmpty()
                        && tuple.elements().get(0) instanceof Atom name
                ? name.name()
                : "";
    }

    private static Query constant(ErlangTerm term) {
        ErlangTerm value = parts(term, 2, 2, "{constant, true | false}").get(1);
        Outcome outcome = Outcome.of(atom(value, term, "true", "false").equals("true"));
        return at -> outcome;
    }

    private List<Query> queries(ErlangTerm term) {
        return list(parts(term, 2, 2, "{'" + form(term) + "', [Queries]}").get(1), term).stream()
                .map(this::query)
                .toList();
    }

    /** RabbitMQ compares the terms, so a value of another type would never be chosen there. */
    private Query.Case branch(ErlangTerm term) {
        List<ErlangTerm> parts = parts(term, 3, 3, "{variable, Value, Query}");
        Variable variable;
        try {
            variable = Variable.named(form(term));
        } catch (IllegalArgumentException e) {
            throw fault(term, e.getMessage());
        }
        ErlangTerm value = parts.get(1);
        boolean isString = variable == Variable.USER_DN;
        if (variable == Variable.RESOURCE) {
            atom(value, term, "exchange", "queue", "topic");
        } else if (variable == Variable.PERMISSION) {
            atom(value, term, "configure", "write", "read");
        } else if (!(value instanceof Text text) || text.isBinary() == isString) {
            throw fault(term, "expected " + new Text(value.word(), !isString).source());
        }
        return new Query.Case(variable, value.word(), query(parts.get(2)));
    }

    private Query nested(ErlangTerm term) {
        List<ErlangTerm> parts = parts(term, 2, 4, "{in_group_nested, DN[, Attribute[, Scope]]}");
        if (groupBase == null) {
            throw fault(term, "it needs auth_ldap.group_lookup_base or auth_ldap.dn_lookup_base");
        }
        usesGroupBase = true;
        Template group = dn(parts.get(1));
        boolean isSubtree = parts.size() < 4
                || atom(parts.get(3), term, "subtree", "onelevel", "one_level", "singlelevel", "single_level")
                        .equals("subtree");
        NestedGroups.Search search = new NestedGroups.Search(
                groupBase,
                isSubtree ? Directory.Depth.SUBTREE : Directory.Depth.ONE_LEVEL,
                parts.size() > 2 ? text(parts.get(2)) : MEMBER);
        return at -> at.isInNestedGroup(group, search);
    }

    private Operand operand(ErlangTerm term, boolean isRegex) {
        if (form(term).equals("attribute")) {
            List<ErlangTerm> parts = parts(term, 3, 3, "{attribute, DN, Attribute}");
            Template entry = dn(parts.get(1));
            String name = text(parts.get(2));
            return (at, syntax) -> at.attribute(entry, name);
        }
        if (!form(term).equals("string") && !(term instanceof Text text && !text.isBinary())) {
            throw fault(term, "expected \"text\", {string, Pattern} or {attribute, DN, Attribute}");
        }
        Template pattern = template(
                term instanceof Text
                        ? term
                        : parts(term, 2, 2, "{string, Pattern}").get(1));
        if (isRegex) {
            try {
                BoundedPattern.compile(Objects.requireNonNull(pattern.fill(any -> "x", Syntax.REGEX)));
            } catch (IllegalArgumentException e) {
                throw fault(
                        term,
                        "invalid regular expression: "
                                + String.valueOf(e.getMessage()).replaceFirst("(?s)\\R.*", ""));
            }
        }
        return (at, syntax) -> at.string(pattern, syntax);
    }

    private Template dn(ErlangTerm term) {
        usesDirectory = true;
        return template(term);
    }

    private static Template template(ErlangTerm term) {
        String source = text(term);
        try {
            return new Template(source);
        } catch (IllegalArgumentException e) {
            throw fault(term, e.getMessage());
        }
    }

    private static String text(ErlangTerm term) {
        if (term instanceof Text text) {
            return text.value();
        }
        throw fault(term, "expected text in double quotes");
    }

    private static String atom(ErlangTerm term, ErlangTerm within, String... words) {
        if (term instanceof Atom atom && List.of(words).contains(atom.name())) {
            return atom.name();
        }
        throw fault(within, "expected " + String.join(" or ", words) + " in place of " + term.source());
    }

    private static List<ErlangTerm> list(ErlangTerm term, ErlangTerm within) {
        if (term instanceof Sequence list) {
            return list.elements();
        }
        throw fault(within, "expected a list in square brackets");
    }

    private static List<ErlangTerm> parts(ErlangTerm term, int least, int most, String form) {
        if (term instanceof Tuple tuple
                && tuple.elements().size() >= least
                && tuple.elements().size() <= most) {
            return tuple.elements();
        }
        throw fault(term, "expected " + form);
    }

    private static IllegalArgumentException fault(ErlangTerm term, @Nullable String reason) {
        String source = term.source();
        return new IllegalArgumentException("at "
                + (source.length() > QUOTED_MAX ? source.substring(0, QUOTED_MAX) + "..." : source) + ": " + reason);
    }
}
