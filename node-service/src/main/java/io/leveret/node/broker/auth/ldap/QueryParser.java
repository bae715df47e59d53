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

/** Parses queries from Erlang terms. Each {@link IllegalArgumentException} quotes the invalid term. Deterministic. */
final class QueryParser {
    private static final int MAX_QUOTED_LENGTH = 200;
    private static final String MEMBER_ATTRIBUTE = "member";

    private final @Nullable String groupBase;
    private boolean usesDirectory;
    private boolean usesGroupBase;

    QueryParser(@Nullable String groupBase) {
        this.groupBase = groupBase;
    }

    /** Returns whether any query parsed so far may need the server. */
    boolean usesDirectory() {
        return usesDirectory;
    }

    boolean usesGroupBase() {
        return usesGroupBase;
    }

    /** Parses the queries, keyed by tag. A tag that is listed twice is granted if either query succeeds. */
    Map<String, Query> parseTags(ErlangTerm term) {
        Map<String, Query> tags = new LinkedHashMap<>();
        for (ErlangTerm entry : expectList(term, term)) {
            List<ErlangTerm> pair = expectTuple(entry, 2, 2, "{tag, Query}");
            if (!(pair.get(0) instanceof Atom tag)) {
                throw syntaxError(entry, "a tag is an atom, without double quotes");
            }
            tags.merge(tag.name(), parseQuery(pair.get(1)), (first, second) -> new Query.Or(List.of(first, second)));
        }
        return tags;
    }

    Query parseQuery(ErlangTerm term) {
        return switch (termType(term)) {
            case "constant" -> parseConstant(term);
            case "for" ->
                new Query.For(
                        expectList(expectTuple(term, 2, 2, "{for, [Cases]}").get(1), term).stream()
                                .map(this::parseCase)
                                .toList());
            case "not" ->
                new Query.Not(
                        parseQuery(expectTuple(term, 2, 2, "{'not', Query}").get(1)));
            case "and" -> new Query.And(parseSubqueries(term));
            case "or" -> new Query.Or(parseSubqueries(term));
            case "equals" -> {
                List<ErlangTerm> elements = expectTuple(term, 3, 3, "{equals, String, String}");
                yield new Query.Equals(parseOperand(elements.get(1), false), parseOperand(elements.get(2), false));
            }
            case "match" -> {
                List<ErlangTerm> elements = expectTuple(term, 3, 3, "{match, String, Regex}");
                yield new Query.Match(parseOperand(elements.get(1), false), parseOperand(elements.get(2), true));
            }
            case "exists" -> {
                Template entry = parseDn(expectTuple(term, 2, 2, "{exists, DN}").get(1));
                yield context -> context.checkExists(entry);
            }
            case "in_group" -> {
                List<ErlangTerm> elements = expectTuple(term, 2, 3, "{in_group, DN[, Attribute]}");
                Template group = parseDn(elements.get(1));
                String attribute = elements.size() > 2 ? expectText(elements.get(2)) : MEMBER_ATTRIBUTE;
                yield context -> context.checkInGroup(group, attribute);
            }
            case "in_group_nested" -> parseNestedGroup(term);
            default ->
                throw syntaxError(
                        term,
                        "expected constant, exists, in_group, in_group_nested, for, 'not', 'and', 'or', equals or match");
        };
    }

    private static String termType(ErlangTerm term) {
        return term instanceof Tuple tuple
                        && !tuple.elements().isEmpty()
                        && tuple.elements().get(0) instanceof Atom name
                ? name.name()
                : "";
    }

    private static Query parseConstant(ErlangTerm term) {
        ErlangTerm value = expectTuple(term, 2, 2, "{constant, true | false}").get(1);
        Outcome outcome = Outcome.of(expectAtom(value, term, "true", "false").equals("true"));
        return context -> outcome;
    }

    private List<Query> parseSubqueries(ErlangTerm term) {
        return expectList(
                        expectTuple(term, 2, 2, "{'" + termType(term) + "', [Queries]}")
                                .get(1),
                        term)
                .stream()
                .map(this::parseQuery)
                .toList();
    }

    /** Parses one case of a {@code for}. Rejects a value of the wrong type, which would never match in RabbitMQ. */
    private Query.Case parseCase(ErlangTerm term) {
        List<ErlangTerm> elements = expectTuple(term, 3, 3, "{variable, Value, Query}");
        Variable variable;
        try {
            variable = Variable.fromKey(termType(term));
        } catch (IllegalArgumentException e) {
            throw syntaxError(term, e.getMessage());
        }
        ErlangTerm value = elements.get(1);
        boolean isString = variable == Variable.USER_DN;
        if (variable == Variable.RESOURCE) {
            expectAtom(value, term, "exchange", "queue", "topic");
        } else if (variable == Variable.PERMISSION) {
            expectAtom(value, term, "configure", "write", "read");
        } else if (!(value instanceof Text text) || text.isBinary() == isString) {
            throw syntaxError(term, "expected " + new Text(value.word(), !isString).source());
        }
        return new Query.Case(variable, value.word(), parseQuery(elements.get(2)));
    }

    private Query parseNestedGroup(ErlangTerm term) {
        List<ErlangTerm> elements = expectTuple(term, 2, 4, "{in_group_nested, DN[, Attribute[, Scope]]}");
        if (groupBase == null) {
            throw syntaxError(term, "it needs auth_ldap.group_lookup_base or auth_ldap.dn_lookup_base");
        }
        usesGroupBase = true;
        Template group = parseDn(elements.get(1));
        boolean isSubtree = elements.size() < 4
                || expectAtom(elements.get(3), term, "subtree", "onelevel", "one_level", "singlelevel", "single_level")
                        .equals("subtree");
        NestedGroups.Search search = new NestedGroups.Search(
                groupBase,
                isSubtree ? Directory.Depth.SUBTREE : Directory.Depth.ONE_LEVEL,
                elements.size() > 2 ? expectText(elements.get(2)) : MEMBER_ATTRIBUTE);
        return context -> context.checkInNestedGroup(group, search);
    }

    private Operand parseOperand(ErlangTerm term, boolean isRegex) {
        if (termType(term).equals("attribute")) {
            List<ErlangTerm> elements = expectTuple(term, 3, 3, "{attribute, DN, Attribute}");
            Template entry = parseDn(elements.get(1));
            String name = expectText(elements.get(2));
            return (context, syntax) -> context.resolveAttribute(entry, name);
        }
        if (!termType(term).equals("string") && !(term instanceof Text text && !text.isBinary())) {
            throw syntaxError(term, "expected \"text\", {string, Pattern} or {attribute, DN, Attribute}");
        }
        Template pattern = parseTemplate(
                term instanceof Text
                        ? term
                        : expectTuple(term, 2, 2, "{string, Pattern}").get(1));
        if (isRegex) {
            try {
                BoundedPattern.compile(Objects.requireNonNull(pattern.expand(ignored -> "x", Syntax.REGEX)));
            } catch (IllegalArgumentException e) {
                throw syntaxError(
                        term,
                        "invalid regular expression: "
                                + String.valueOf(e.getMessage()).replaceFirst("(?s)\\R.*", ""));
            }
        }
        return (context, syntax) -> context.resolveString(pattern, syntax);
    }

    private Template parseDn(ErlangTerm term) {
        usesDirectory = true;
        return parseTemplate(term);
    }

    private static Template parseTemplate(ErlangTerm term) {
        String source = expectText(term);
        try {
            return new Template(source);
        } catch (IllegalArgumentException e) {
            throw syntaxError(term, e.getMessage());
        }
    }

    private static String expectText(ErlangTerm term) {
        if (term instanceof Text text) {
            return text.value();
        }
        throw syntaxError(term, "expected text in double quotes");
    }

    private static String expectAtom(ErlangTerm term, ErlangTerm parent, String... allowed) {
        if (term instanceof Atom atom && List.of(allowed).contains(atom.name())) {
            return atom.name();
        }
        throw syntaxError(parent, "expected " + String.join(" or ", allowed) + " in place of " + term.source());
    }

    private static List<ErlangTerm> expectList(ErlangTerm term, ErlangTerm parent) {
        if (term instanceof Sequence list) {
            return list.elements();
        }
        throw syntaxError(parent, "expected a list in square brackets");
    }

    private static List<ErlangTerm> expectTuple(ErlangTerm term, int minSize, int maxSize, String syntax) {
        if (term instanceof Tuple tuple
                && tuple.elements().size() >= minSize
                && tuple.elements().size() <= maxSize) {
            return tuple.elements();
        }
        throw syntaxError(term, "expected " + syntax);
    }

    private static IllegalArgumentException syntaxError(ErlangTerm term, @Nullable String reason) {
        String source = term.source();
        return new IllegalArgumentException(
                "at " + (source.length() > MAX_QUOTED_LENGTH ? source.substring(0, MAX_QUOTED_LENGTH) + "..." : source)
                        + ": " + reason);
    }
}
