package io.leveret.model.settings;

import java.util.List;
import java.util.stream.Collectors;

/** An Erlang term, limited to the types that occur in configuration files. */
public sealed interface ErlangTerm {
    /** An atom, such as {@code true} or {@code 'rabbit@node1'}. */
    record Atom(String name) implements ErlangTerm {}

    /** A string or a binary. */
    record Text(String value, boolean isBinary) implements ErlangTerm {
        public Text(String value) {
            this(value, false);
        }
    }

    /** A number, kept in its source form. */
    record Digits(String written) implements ErlangTerm {}

    /** A tuple. {@code line} is the line on which it starts. */
    record Tuple(List<ErlangTerm> elements, int line) implements ErlangTerm {}

    /** A list. A map is parsed as a list of its key-value pairs. */
    record Sequence(List<ErlangTerm> elements) implements ErlangTerm {}

    /** Parses exactly one term in the format of {@link #source}, or throws {@link IllegalArgumentException}. */
    static ErlangTerm parse(String source) {
        try {
            return ErlangTermReader.read(source.strip().replaceFirst("\\.$", "") + " .");
        } catch (ErlangTermReader.TermSyntaxException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Formats the term in Erlang syntax, on one line and without a trailing full stop. */
    default String source() {
        if (this instanceof Tuple tuple) {
            return source("{", tuple.elements(), "}");
        } else if (this instanceof Sequence list) {
            return source("[", list.elements(), "]");
        } else if (this instanceof Text text) {
            return text.isBinary() ? "<<" + quoteWith("\"") + ">>" : quoteWith("\"");
        }
        return this instanceof Digits || word().matches("[a-z]\\w*") ? word() : quoteWith("'");
    }

    private static String source(String open, List<ErlangTerm> elements, String close) {
        return elements.stream().map(ErlangTerm::source).collect(Collectors.joining(",", open, close));
    }

    private String quoteWith(String quote) {
        return quote + word().replace("\\", "\\\\").replace(quote, "\\" + quote).replace("\n", "\\n") + quote;
    }

    /** Returns the text of an atom, string or number, or an empty string for a tuple or list. */
    default String word() {
        if (this instanceof Atom atom) {
            return atom.name();
        }
        if (this instanceof Text text) {
            return text.value();
        }
        return this instanceof Digits digits ? digits.written() : "";
    }

    /** Returns whether this is an atom, a string or a number. */
    default boolean isSimple() {
        return !(this instanceof Tuple) && !(this instanceof Sequence);
    }
}
