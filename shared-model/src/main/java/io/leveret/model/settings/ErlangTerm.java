package io.leveret.model.settings;

import java.util.List;
import java.util.stream.Collectors;

/** A term of Erlang, as far as configuration files have them. */
public sealed interface ErlangTerm {
    /** A word, such as {@code true} or {@code 'rabbit@node1'}. */
    record Atom(String name) implements ErlangTerm {}

    /** A string or a binary. */
    record Text(String value, boolean isBinary) implements ErlangTerm {
        public Text(String value) {
            this(value, false);
        }
    }

    /** A number as it was written. */
    record Digits(String written) implements ErlangTerm {}

    /** A tuple. @param line of its first character */
    record Tuple(List<ErlangTerm> elements, int line) implements ErlangTerm {}

    /** A list. A map is read as the list of its pairs. */
    record Sequence(List<ErlangTerm> elements) implements ErlangTerm {}

    /**
     * Reads what {@link #source} writes.
     *
     * @throws IllegalArgumentException when the text is not one term
     */
    static ErlangTerm parse(String source) {
        try {
            return ErlangTermReader.read(source.strip().replaceFirst("\\.$", "") + " .");
        } catch (ErlangTermReader.TermSyntaxException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** The term in Erlang's syntax, on one line and without a full stop. */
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

    /** The text of a term without parts; for others an empty text. */
    default String word() {
        if (this instanceof Atom atom) {
            return atom.name();
        }
        if (this instanceof Text text) {
            return text.value();
        }
        return this instanceof Digits digits ? digits.written() : "";
    }

    /** Whether this is a word, a text or a number. */
    default boolean isSimple() {
        return !(this instanceof Tuple) && !(this instanceof Sequence);
    }
}
