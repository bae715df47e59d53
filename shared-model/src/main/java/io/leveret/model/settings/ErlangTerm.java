package io.leveret.model.settings;

import java.util.List;

/** A term of Erlang, as far as configuration files have them. */
sealed interface ErlangTerm {
    /** A word, such as {@code true} or {@code 'rabbit@node1'}. */
    record Atom(String name) implements ErlangTerm {}

    /** A string or a binary. */
    record Text(String value) implements ErlangTerm {}

    /** A number as it was written. */
    record Digits(String written) implements ErlangTerm {}

    /** A tuple. @param line of its first character */
    record Tuple(List<ErlangTerm> elements, int line) implements ErlangTerm {}

    /** A list. */
    record Sequence(List<ErlangTerm> elements) implements ErlangTerm {}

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
