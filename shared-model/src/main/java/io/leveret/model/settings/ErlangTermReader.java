package io.leveret.model.settings;

import java.util.ArrayList;
import java.util.List;

/** Parses one term of Erlang that ends with a full stop, as {@code rabbitmq.config} has it. */
final class ErlangTermReader {
    private static final int DEPTH_MAX = 50;
    private static final String DELIMITERS = "[]{}(),<>\"'%=";

    private final String text;
    private int at;
    private int line = 1;

    private ErlangTermReader(String text) {
        this.text = text;
    }

    /** The text is not a term. */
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
        ErlangTerm term = reader.term(0);
        reader.expect('.');
        reader.skipSpace();
        if (reader.at < reader.text.length()) {
            throw reader.fault("unexpected text after the final full stop");
        }
        return term;
    }

    private ErlangTerm term(int depth) throws TermSyntaxException {
        skipSpace();
        if (depth > DEPTH_MAX) {
            throw fault("lists and tuples are nested more than " + DEPTH_MAX + " deep");
        }
        int from = line;
        switch (peek()) {
            case '[' -> {
                at++;
                return new ErlangTerm.Sequence(elements(']', depth));
            }
            case '{' -> {
                at++;
                return new ErlangTerm.Tuple(elements('}', depth), from);
            }
            case '"' -> {
                return new ErlangTerm.Text(string());
            }
            case '#' -> {
                at++;
                return map(depth);
            }
            case '\'' -> {
                return new ErlangTerm.Atom(quoted('\''));
            }
            case '<' -> {
                return binary();
            }
            default -> {
                return word();
            }
        }
    }

    private List<ErlangTerm> elements(char end, int depth) throws TermSyntaxException {
        List<ErlangTerm> elements = new ArrayList<>();
        skipSpace();
        while (peek() != end) {
            if (!elements.isEmpty()) {
                expect(',');
            }
            elements.add(term(depth + 1));
            skipSpace();
            if (peek() != end && peek() != ',') {
                throw fault("a comma or '" + end + "' is missing");
            }
        }
        at++;
        return List.copyOf(elements);
    }

    private ErlangTerm binary() throws TermSyntaxException {
        expect('<');
        expect('<');
        skipSpace();
        String value = string();
        if (text.startsWith("/utf8", at)) {
            at += "/utf8".length();
        }
        expect('>');
        expect('>');
        return new ErlangTerm.Text(value, true);
    }

    private ErlangTerm map(int depth) throws TermSyntaxException {
        List<ErlangTerm> pairs = new ArrayList<>();
        expect('{');
        skipSpace();
        while (peek() != '}') {
            if (!pairs.isEmpty()) {
                expect(',');
            }
            ErlangTerm key = term(depth + 1);
            int from = line;
            expect('=');
            expect('>');
            pairs.add(new ErlangTerm.Tuple(List.of(key, term(depth + 1)), from));
            skipSpace();
        }
        at++;
        return new ErlangTerm.Sequence(List.copyOf(pairs));
    }

    /** Adjacent strings are one. */
    private String string() throws TermSyntaxException {
        StringBuilder value = new StringBuilder();
        while (peek() == '"') {
            value.append(quoted('"'));
            skipSpace();
        }
        return value.toString();
    }

    private String quoted(char quote) throws TermSyntaxException {
        StringBuilder value = new StringBuilder();
        at++;
        while (peek() != quote) {
            char each = next();
            value.append(each == '\\' ? escaped(next()) : each);
        }
        at++;
        return value.toString();
    }

    private static char escaped(char letter) {
        return switch (letter) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case 's' -> ' ';
            default -> letter;
        };
    }

    private ErlangTerm word() throws TermSyntaxException {
        int from = at;
        while (at < text.length() && !isEnd(text.charAt(at))) {
            at++;
        }
        String word = text.substring(from, at);
        if (word.isEmpty()) {
            throw fault("'" + peek() + "' is not expected here");
        }
        return Character.isDigit(word.charAt(word.length() - 1))
                        && word.matches("[+-]?[0-9]+(\\.[0-9]+)?(e[+-]?[0-9]+)?")
                ? new ErlangTerm.Digits(word)
                : new ErlangTerm.Atom(word);
    }

    /** A full stop ends a word, unless a digit follows it, as in a number. */
    private boolean isEnd(char each) {
        boolean isInNumber = each == '.' && at + 1 < text.length() && Character.isDigit(text.charAt(at + 1));
        return Character.isWhitespace(each) || DELIMITERS.indexOf(each) >= 0 || (each == '.' && !isInNumber);
    }

    private void expect(char wanted) throws TermSyntaxException {
        skipSpace();
        if (peek() != wanted) {
            throw fault("'" + wanted + "' is missing before '" + peek() + "'");
        }
        at++;
    }

    private char peek() throws TermSyntaxException {
        if (at >= text.length()) {
            throw fault("unexpected end of file");
        }
        return text.charAt(at);
    }

    private char next() throws TermSyntaxException {
        char each = peek();
        at++;
        if (each == '\n') {
            line++;
        }
        return each;
    }

    /** Skips white space and comments, which begin with a percent sign. */
    private void skipSpace() {
        boolean isComment = false;
        while (at < text.length()) {
            char each = text.charAt(at);
            isComment = (isComment || each == '%') && each != '\n';
            if (!isComment && !Character.isWhitespace(each)) {
                return;
            }
            line += each == '\n' ? 1 : 0;
            at++;
        }
    }

    private TermSyntaxException fault(String reason) {
        return new TermSyntaxException(line, reason);
    }
}
