package io.leveret.model.settings;

import java.util.ArrayList;
import java.util.List;

/** Parses a single Erlang term terminated by a full stop, as in {@code rabbitmq.config}. */
final class ErlangTermReader {
    private static final int MAX_DEPTH = 50;
    private static final String DELIMITERS = "[]{}(),<>\"'%=";

    private final String text;
    private int pos;
    private int line = 1;

    private ErlangTermReader(String text) {
        this.text = text;
    }

    /** Thrown when the input is not a valid term. */
    static final class TermSyntaxException extends Exception {
        private static final long serialVersionUID = 1;

        private final int line;

        TermSyntaxException(int line, String reason) {
            super(reason);
            this.line = line;
        }

        int line() {
            return line;
        }
    }

    static ErlangTerm read(String text) throws TermSyntaxException {
        ErlangTermReader reader = new ErlangTermReader(text.replace("\uFEFF", ""));
        ErlangTerm term = reader.parseTerm(0);
        reader.expect('.');
        reader.skipWhitespace();
        if (reader.pos < reader.text.length()) {
            throw reader.syntaxError("unexpected text after the final full stop");
        }
        return term;
    }

    private ErlangTerm parseTerm(int depth) throws TermSyntaxException {
        skipWhitespace();
        if (depth > MAX_DEPTH) {
            throw syntaxError("lists and tuples are nested more than " + MAX_DEPTH + " deep");
        }
        int startLine = line;
        switch (peek()) {
            case '[' -> {
                pos++;
                return new ErlangTerm.Sequence(parseElements(']', depth));
            }
            case '{' -> {
                pos++;
                return new ErlangTerm.Tuple(parseElements('}', depth), startLine);
            }
            case '"' -> {
                return new ErlangTerm.Text(parseString());
            }
            case '#' -> {
                pos++;
                return parseMap(depth);
            }
            case '\'' -> {
                return new ErlangTerm.Atom(parseQuoted('\''));
            }
            case '<' -> {
                return parseBinary();
            }
            default -> {
                return parseAtomOrNumber();
            }
        }
    }

    private List<ErlangTerm> parseElements(char end, int depth) throws TermSyntaxException {
        List<ErlangTerm> elements = new ArrayList<>();
        skipWhitespace();
        while (peek() != end) {
            if (!elements.isEmpty()) {
                expect(',');
            }
            elements.add(parseTerm(depth + 1));
            skipWhitespace();
            if (peek() != end && peek() != ',') {
                throw syntaxError("a comma or '" + end + "' is missing");
            }
        }
        pos++;
        return List.copyOf(elements);
    }

    private ErlangTerm parseBinary() throws TermSyntaxException {
        expect('<');
        expect('<');
        skipWhitespace();
        String value = parseString();
        if (text.startsWith("/utf8", pos)) {
            pos += "/utf8".length();
        }
        expect('>');
        expect('>');
        return new ErlangTerm.Text(value, true);
    }

    private ErlangTerm parseMap(int depth) throws TermSyntaxException {
        List<ErlangTerm> pairs = new ArrayList<>();
        expect('{');
        skipWhitespace();
        while (peek() != '}') {
            if (!pairs.isEmpty()) {
                expect(',');
            }
            ErlangTerm key = parseTerm(depth + 1);
            int startLine = line;
            expect('=');
            expect('>');
            pairs.add(new ErlangTerm.Tuple(List.of(key, parseTerm(depth + 1)), startLine));
            skipWhitespace();
        }
        pos++;
        return new ErlangTerm.Sequence(List.copyOf(pairs));
    }

    /** Parses a string. Adjacent string literals are concatenated. */
    private String parseString() throws TermSyntaxException {
        StringBuilder value = new StringBuilder();
        while (peek() == '"') {
            value.append(parseQuoted('"'));
            skipWhitespace();
        }
        return value.toString();
    }

    private String parseQuoted(char quote) throws TermSyntaxException {
        StringBuilder value = new StringBuilder();
        pos++;
        while (peek() != quote) {
            char c = next();
            value.append(c == '\\' ? unescape(next()) : c);
        }
        pos++;
        return value.toString();
    }

    private static char unescape(char c) {
        return switch (c) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case 's' -> ' ';
            default -> c;
        };
    }

    private ErlangTerm parseAtomOrNumber() throws TermSyntaxException {
        int start = pos;
        while (pos < text.length() && !isTokenEnd(text.charAt(pos))) {
            pos++;
        }
        String token = text.substring(start, pos);
        if (token.isEmpty()) {
            throw syntaxError("'" + peek() + "' is not expected here");
        }
        return Character.isDigit(token.charAt(token.length() - 1))
                        && token.matches("[+-]?[0-9]+(\\.[0-9]+)?(e[+-]?[0-9]+)?")
                ? new ErlangTerm.Digits(token)
                : new ErlangTerm.Atom(token);
    }

    /** Returns whether the character ends a token. A full stop that is followed by a digit does not. */
    private boolean isTokenEnd(char c) {
        boolean isInNumber = c == '.' && pos + 1 < text.length() && Character.isDigit(text.charAt(pos + 1));
        return isWhitespace(c) || DELIMITERS.indexOf(c) >= 0 || (c == '.' && !isInNumber);
    }

    private void expect(char expected) throws TermSyntaxException {
        skipWhitespace();
        if (peek() != expected) {
            throw syntaxError("'" + expected + "' is missing before '" + peek() + "'");
        }
        pos++;
    }

    private char peek() throws TermSyntaxException {
        if (pos >= text.length()) {
            throw syntaxError("unexpected end of file");
        }
        return text.charAt(pos);
    }

    private char next() throws TermSyntaxException {
        char c = peek();
        pos++;
        if (c == '\n') {
            line++;
        }
        return c;
    }

    /** Skips whitespace and {@code %} comments. */
    private void skipWhitespace() {
        boolean isComment = false;
        while (pos < text.length()) {
            char c = text.charAt(pos);
            isComment = (isComment || c == '%') && c != '\n';
            if (!isComment && !isWhitespace(c)) {
                return;
            }
            line += c == '\n' ? 1 : 0;
            pos++;
        }
    }

    /** As in Erlang, this includes the no-break space, with which web pages indent examples. */
    private static boolean isWhitespace(char c) {
        return Character.isWhitespace(c) || c == '\u00a0';
    }

    private TermSyntaxException syntaxError(String reason) {
        return new TermSyntaxException(line, reason);
    }
}
