package io.leveret.ctl.verb.process;

import io.leveret.ctl.command.ValueFormatter;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** A value as {@code eval} prints it: in Erlang's syntax on one line, or as JSON. Deterministic. */
record ErlangTerm(String text, JsonNode json) {
    static ErlangTerm of(boolean value) {
        return new ErlangTerm(String.valueOf(value), ValueFormatter.NODES.booleanNode(value));
    }

    static ErlangTerm atom(String name) {
        return new ErlangTerm(name.matches("[a-z][\\w@]*") ? name : quote(name, "'"), ValueFormatter.toNode(name));
    }

    static ErlangTerm string(String text) {
        return new ErlangTerm(quote(text, "\""), ValueFormatter.toNode(text));
    }

    static ErlangTerm binary(String text) {
        String encoding = text.chars().allMatch(c -> c < 128) ? "" : "/utf8";
        return new ErlangTerm("<<" + quote(text, "\"") + encoding + ">>", ValueFormatter.toNode(text));
    }

    static ErlangTerm atoms(List<JsonNode> names) {
        return join("[", names.stream().map(name -> atom(name.asString(""))).toList(), "]");
    }

    static ErlangTerm list(ErlangTerm... terms) {
        return join("[", List.of(terms), "]");
    }

    static ErlangTerm tuple(ErlangTerm... terms) {
        return join("{", List.of(terms), "}");
    }

    private static ErlangTerm join(String open, List<ErlangTerm> terms, String close) {
        ArrayNode json = ValueFormatter.NODES.arrayNode();
        terms.forEach(term -> json.add(term.json));
        return new ErlangTerm(terms.stream().map(ErlangTerm::text).collect(Collectors.joining(",", open, close)), json);
    }

    private static String quote(String text, String quote) {
        return quote + text.replace("\\", "\\\\").replace(quote, "\\" + quote) + quote;
    }
}
