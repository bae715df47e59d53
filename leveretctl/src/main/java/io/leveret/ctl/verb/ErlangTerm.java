package io.leveret.ctl.verb;

import io.leveret.ctl.command.ValueFormatter;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** A value as {@code eval} prints it: in Erlang's syntax on one line, or as JSON. Pure. */
record ErlangTerm(String text, JsonNode json) {
    static ErlangTerm of(boolean value) {
        return new ErlangTerm(String.valueOf(value), ValueFormatter.NODES.booleanNode(value));
    }

    static ErlangTerm atom(String name) {
        return new ErlangTerm(name.matches("[a-z][\\w@]*") ? name : quoted(name, "'"), ValueFormatter.of(name));
    }

    static ErlangTerm string(String text) {
        return new ErlangTerm(quoted(text, "\""), ValueFormatter.of(text));
    }

    static ErlangTerm binary(String text) {
        String encoding = text.chars().allMatch(each -> each < 128) ? "" : "/utf8";
        return new ErlangTerm("<<" + quoted(text, "\"") + encoding + ">>", ValueFormatter.of(text));
    }

    static ErlangTerm atoms(List<JsonNode> names) {
        return joined("[", names.stream().map(each -> atom(each.asString(""))).toList(), "]");
    }

    static ErlangTerm list(ErlangTerm... elements) {
        return joined("[", List.of(elements), "]");
    }

    static ErlangTerm tuple(ErlangTerm... elements) {
        return joined("{", List.of(elements), "}");
    }

    private static ErlangTerm joined(String open, List<ErlangTerm> elements, String close) {
        ArrayNode json = ValueFormatter.NODES.arrayNode();
        elements.forEach(each -> json.add(each.json));
        return new ErlangTerm(
                elements.stream().map(ErlangTerm::text).collect(Collectors.joining(",", open, close)), json);
    }

    private static String quoted(String text, String quote) {
        return quote + text.replace("\\", "\\\\").replace(quote, "\\" + quote) + quote;
    }
}
