package io.leveret.model.definition;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first construct of a valid Leveret pattern that Erlang's PCRE refuses, or reads differently. An instance
 * is used once. Deterministic.
 */
public final class PcreSyntax {
    private static final int VARIABLE = -1;
    /** The length of an element that cannot be repeated, such as an anchor. It matches no bytes. */
    private static final int UNREPEATABLE = -2;

    private static final int MAX_LENGTH = 1 << 16;
    private static final int MAX_GROUP_NAME = 32;
    /** PCRE reads a higher number as an octal escape or a digit, unless the group exists. */
    private static final int MAX_PLAIN_REFERENCE = 7;

    private static final Pattern QUANTIFIER = Pattern.compile("(?:[*+?]|\\{(\\d+)(,\\d*)?})[?+]?");
    private static final Pattern GROUP = Pattern.compile("\\((?:\\?(?:P?<(\\w+)>|[>=!]|<[=!]|([a-zA-Z-]*)[:)]))?");
    private static final Pattern QUOTED = Pattern.compile("(?s)\\\\Q(.*?)(?:\\\\E|\\z)");
    private static final Pattern REFERENCE = Pattern.compile("\\\\(?:([1-9]\\d{0,8})|k<\\w+>)");
    private static final Pattern ESCAPE =
            Pattern.compile("(?s)\\\\(?:[xpP]\\{[^}]*}|x\\p{XDigit}{2}|0[0-7]{1,2}|[cpP].|.)");
    private static final Pattern REFUSED_ESCAPE = Pattern.compile("\\\\(?:u\\p{XDigit}{4}|N\\{[^}]*}"
            + "|x\\{0*[1-9a-fA-F]\\p{XDigit}{2,}}|[pP]\\{(?![CLMNPSZ][a-z]?})[^}]*})");
    private static final Pattern MISREAD_ESCAPE = Pattern.compile("\\\\(?:0[0-3][0-7]{2}|c[a-z])");
    private static final Pattern POSIX_ELEMENT = Pattern.compile("\\[([:.=])[^\\]]*\\1]");
    private static final Pattern POSIX_CLASS = Pattern.compile(
            "\\[:(\\^?)(?:alnum|alpha|ascii|blank|cntrl|digit|graph|lower|print|punct|space|upper|word|xdigit):]");

    /** The expression, with one character per UTF-8 byte. */
    private final String text;

    private int pos;
    private int groups;
    private int highestReference;
    private @Nullable Problem problem;

    private PcreSyntax(String text) {
        this.text = text;
    }

    /**
     * A construct that RabbitMQ does not read as Leveret does.
     *
     * @param construct a phrase for users, such as "the flag u"
     * @param isRefused whether the pattern does not compile, rather than matching other names
     */
    public record Problem(String construct, boolean isRefused) {}

    /** Returns null if the syntax means the same to both brokers, or if Leveret refuses the expression too. */
    public static @Nullable Problem check(String expression) {
        if (BoundedPattern.validate(expression).isPresent()) {
            return null; // this also limits the depth of the recursion
        }
        PcreSyntax syntax = new PcreSyntax(RabbitMqPattern.toLatin1(expression));
        syntax.parseAlternation(false);
        if (syntax.highestReference > syntax.groups) {
            syntax.report(
                    "the reference \\" + syntax.highestReference + " to a missing group",
                    syntax.highestReference <= MAX_PLAIN_REFERENCE);
        }
        return syntax.problem;
    }

    /** Returns the number of bytes that it matches, or {@link #VARIABLE}. */
    private int parseAlternation(boolean isLookBehind) {
        int length = parseSequence();
        boolean isUniform = true;
        while (skip("|")) {
            int next = parseSequence();
            isUniform &= next == length;
            length = length == VARIABLE ? VARIABLE : next;
        }
        // Only the outermost alternatives of a look-behind may differ in length.
        return isUniform || isLookBehind ? length : VARIABLE;
    }

    private int parseSequence() {
        int length = 0;
        while (pos < text.length() && !isAt("|") && !isAt(")")) {
            int next = parseQuantifiers(peek(QUANTIFIER) == null ? parseElement() : UNREPEATABLE);
            length = length == VARIABLE || next == VARIABLE ? VARIABLE : Math.min(MAX_LENGTH, length + next);
        }
        return length;
    }

    private int parseQuantifiers(int element) {
        boolean isRepeatable = element != UNREPEATABLE;
        int length = isRepeatable ? element : 0;
        for (Matcher quantifier = take(QUANTIFIER); quantifier != null; quantifier = take(QUANTIFIER)) {
            if (!isRepeatable) {
                report("the quantifier " + quantifier.group() + " with nothing to repeat", true);
            }
            String min = quantifier.group(1);
            boolean isExact = min != null
                    && (quantifier.group(2) == null || quantifier.group(2).equals("," + min));
            length = isExact && length != VARIABLE
                    ? (int) Math.min(MAX_LENGTH, length * Double.parseDouble(min))
                    : VARIABLE;
            isRepeatable = false;
        }
        return length;
    }

    private int parseElement() {
        Matcher group = take(GROUP);
        if (group != null) {
            return parseGroup(group);
        } else if (isAt("[")) {
            parseCharacterClass();
            return 1;
        } else if (isAt("\\")) {
            return parseEscape();
        }
        return "^$".indexOf(text.charAt(pos++)) >= 0 ? UNREPEATABLE : 1;
    }

    private int parseGroup(Matcher start) {
        String prefix = start.group();
        String name = start.group(1);
        String flags = start.group(2);
        if (name != null && name.length() > MAX_GROUP_NAME) {
            report("a group name of over " + MAX_GROUP_NAME + " characters", true);
        } else if (flags != null && flags.contains("u")) {
            report("the flag u", true);
        }
        if (prefix.endsWith(")")) {
            return UNREPEATABLE;
        }
        groups += name != null || prefix.equals("(") ? 1 : 0;
        boolean isLookAround = prefix.endsWith("=") || prefix.endsWith("!");
        boolean isLookBehind = isLookAround && prefix.startsWith("(?<");
        int length = parseAlternation(isLookBehind);
        skip(")");
        if (isLookBehind && length == VARIABLE) {
            report("a look-behind of variable length", true);
        }
        return isLookAround ? 0 : length;
    }

    private int parseEscape() {
        Matcher quoted = take(QUOTED);
        if (quoted != null) {
            return quoted.group(1).length();
        }
        Matcher reference = take(REFERENCE);
        if (reference != null) {
            String number = reference.group(1);
            highestReference = Math.max(highestReference, number == null ? 0 : Integer.parseInt(number));
            return VARIABLE;
        }
        char letter = pos + 1 < text.length() ? text.charAt(pos + 1) : ' ';
        parseCharacterEscape();
        return "bBAzZG".indexOf(letter) >= 0 ? UNREPEATABLE : "RX".indexOf(letter) >= 0 ? VARIABLE : 1;
    }

    private void parseCharacterEscape() {
        Matcher refused = take(REFUSED_ESCAPE);
        Matcher found = refused == null ? take(MISREAD_ESCAPE) : refused;
        if (found != null) {
            report("the escape " + found.group(), refused != null);
        } else if (take(ESCAPE) == null) {
            pos++;
        }
    }

    private void parseCharacterClass() {
        Matcher bare = peek(POSIX_ELEMENT);
        if (bare != null) {
            report("the class " + bare.group(), true);
        }
        pos++;
        skip("^");
        skip("]");
        while (pos < text.length() && !skip("]")) {
            Matcher element = take(POSIX_ELEMENT);
            if (element != null) {
                Matcher known = POSIX_CLASS.matcher(element.group());
                boolean isKnown = known.matches();
                if (!isKnown || !known.group(1).isEmpty()) {
                    report("the class " + element.group(), !isKnown);
                }
            } else if (isAt("\\")) {
                parseCharacterEscape();
            } else {
                pos++;
            }
        }
    }

    /** Keeps the first refused construct, or else the first misread one. */
    private void report(String construct, boolean isRefused) {
        if (problem == null || (isRefused && !problem.isRefused())) {
            problem = new Problem(construct, isRefused);
        }
    }

    private @Nullable Matcher peek(Pattern pattern) {
        Matcher matcher = pattern.matcher(text).region(pos, text.length());
        return matcher.lookingAt() ? matcher : null;
    }

    private @Nullable Matcher take(Pattern pattern) {
        Matcher matcher = peek(pattern);
        if (matcher != null) {
            pos = matcher.end();
        }
        return matcher;
    }

    private boolean isAt(String prefix) {
        return text.startsWith(prefix, pos);
    }

    private boolean skip(String prefix) {
        boolean isFound = isAt(prefix);
        pos += isFound ? prefix.length() : 0;
        return isFound;
    }
}
