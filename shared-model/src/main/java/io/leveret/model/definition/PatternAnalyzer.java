package io.leveret.model.definition;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a regular expression to estimate its cost before an engine compiles it. Syntax errors are left to the engine.
 * Deterministic, and linear in the length of the expression.
 *
 * <p>The <em>size</em> is the number of elements after expanding repetitions, for example over 20 for {@code (ab){10}}.
 * RE2 tracks all candidate matches in parallel, and does at most that much work per input character.
 *
 * <p>The <em>idle steps</em> are an upper bound on the elements that {@code java.util.regex} tries between two
 * character reads. It backtracks, and {@code (|){30}} can match the empty string in 2^30 ways.
 */
final class PatternAnalyzer {
    /** Maximum number of elements after expanding repetitions. Names have at most 255 bytes, so this is ample. */
    private static final int MAX_SIZE = 5_000;

    /** Maximum number of matching steps between two character reads. Allows an alternation of hundreds of names. */
    private static final int MAX_IDLE_STEPS = 1_500;

    /** Maximum nesting depth, because the engines recurse once per level. */
    private static final int MAX_DEPTH = 25;

    /** Stack frames per group: one for its start, one for its end, and two for an alternation inside it. */
    private static final int GROUP_FRAMES = 4;

    private static final int UNBOUNDED = -1;
    private static final int MAX_DIGITS = 8;

    private static final Pattern COUNTED_QUANTIFIER = Pattern.compile("\\{(\\d+)(?:(,)(\\d*))?}");
    /** Matches a group prefix such as {@code ?:} or {@code ?i}. Flag x is excluded, as it changes the syntax. */
    private static final Pattern GROUP_PREFIX =
            Pattern.compile("\\?(?:[:>=!]|<[=!]|P?<\\w+>|[imsuU]*(?:-[imsuU]+)?[:)])");

    private static final Pattern LONG_ESCAPE = Pattern.compile("\\\\(?:[xpPN]\\{[^}]*}|k<[^>]*>|c.)", Pattern.DOTALL);
    private static final Pattern NAMED_CLASS = Pattern.compile("\\[:([a-z]+):]");
    /** POSIX character classes that have a different name in {@code java.util.regex}. */
    private static final Map<String, String> JAVA_CLASSES =
            Map.of("xdigit", "\\p{XDigit}", "space", "\\s", "word", "\\w", "ascii", "\\p{ASCII}");

    private final String text;
    private final StringBuilder javaSyntax = new StringBuilder();
    private final Cost totalCost;
    private int pos;
    private int depth;
    private boolean isInLookBehind;

    /** Maximum number of stack frames used by one iteration of any repeated group. */
    private long iterationFrames;

    /** Parses the expression. Throws {@link PatternRejectedException} if it is too large or nested too deeply. */
    PatternAnalyzer(String expression) {
        text = expression;
        Cost cost = parseAlternation();
        while (pos < text.length()) { // unmatched closing parenthesis, which the engines report
            copy(1);
            cost = cost.followedBy(parseAlternation());
        }
        totalCost = cost;
    }

    /** Thrown for a regular expression that is too expensive or unsupported, and must not be compiled. */
    static final class PatternRejectedException extends IllegalArgumentException {
        PatternRejectedException(String reason) {
            super(reason);
        }
    }

    /** Returns an upper bound, at least 1, on the regex engine's steps between two character reads. */
    int idleSteps() {
        return (int) Math.max(1, totalCost.idleSteps);
    }

    /** Estimates the recursion depth of {@code java.util.regex} for an input of the given length. */
    long frames(int inputLength) {
        return totalCost.frames + inputLength * (iterationFrames + 1);
    }

    /** Returns the expression translated to the syntax of {@code java.util.regex}. */
    String toJavaSyntax() {
        return javaSyntax.toString();
    }

    /**
     * The cost of a subexpression.
     *
     * @param emptyPaths the number of ways to match the subexpression, or the rest of it, without reading input
     * @param frames the stack frames used by one pass, excluding those that read a character
     */
    private record Cost(long size, boolean canBeEmpty, long emptyPaths, long idleSteps, long frames) {
        static final Cost EMPTY = new Cost(0, true, 1, 0, 0);
        static final Cost CHARACTER = new Cost(1, false, 1, 1, 0);
        static final Cost ANCHOR = new Cost(1, true, 1, 1, 1);

        Cost {
            if (size > MAX_SIZE || emptyPaths > MAX_IDLE_STEPS || idleSteps > MAX_IDLE_STEPS) {
                throw new PatternRejectedException("regular expression is too large");
            }
        }

        Cost followedBy(Cost next) {
            // If both parts must read input, their steps between character reads do not add up, so take the maximum.
            long steps = canBeEmpty || next.canBeEmpty
                    ? idleSteps + emptyPaths * next.idleSteps
                    : Math.max(idleSteps, next.idleSteps);
            return new Cost(
                    size + next.size,
                    canBeEmpty && next.canBeEmpty,
                    emptyPaths * next.emptyPaths,
                    steps,
                    frames + next.frames);
        }

        Cost or(Cost other) {
            return new Cost(
                    size + other.size + 1,
                    canBeEmpty || other.canBeEmpty,
                    canBeEmpty && other.canBeEmpty
                            ? emptyPaths + other.emptyPaths
                            : Math.max(emptyPaths, other.emptyPaths),
                    idleSteps + other.idleSteps + 1,
                    Math.max(frames, other.frames));
        }

        Cost repeated(int min, int max) {
            // Count an empty group as size 1, because repeating it still takes time.
            long expandedSize = Math.max(1, size) * Math.max(1, Math.max(min, max));
            // Only empty iterations repeat without reading input. With no maximum, the engine tries two of them.
            int iterations = !canBeEmpty ? 1 : max == UNBOUNDED ? Math.max(2, min) : max;
            long totalPaths = 0;
            long iterationPaths = 1;
            for (int iteration = 0; iteration < iterations && totalPaths <= MAX_IDLE_STEPS; iteration++) {
                iterationPaths *= emptyPaths;
                totalPaths += iterationPaths;
            }
            return new Cost(
                    expandedSize,
                    canBeEmpty || min == 0,
                    canBeEmpty ? totalPaths + 1 : emptyPaths,
                    (totalPaths + 1) * (idleSteps + 1),
                    (frames + 2) * iterations);
        }
    }

    private Cost parseAlternation() {
        if (++depth > MAX_DEPTH) {
            throw new PatternRejectedException("regular expression is nested too deeply");
        }
        Cost cost = parseSequence();
        while (isAt('|')) {
            copy(1);
            cost = cost.or(parseSequence());
        }
        depth--;
        return cost;
    }

    private Cost parseSequence() {
        Cost cost = Cost.EMPTY;
        while (pos < text.length() && !isAt('|') && !isAt(')')) {
            cost = cost.followedBy(parseQuantifiers(parseElement()));
        }
        return cost;
    }

    private Cost parseElement() {
        switch (text.charAt(pos)) {
            case '(':
                return parseGroup();
            case '[':
                parseCharacterClass();
                return Cost.CHARACTER;
            case '\\':
                return parseEscape();
            case '^', '$':
                copy(1);
                return Cost.ANCHOR;
            case '{': // a literal brace rather than a quantifier
                javaSyntax.append('\\');
                copy(1);
                return Cost.CHARACTER;
            default:
                copy(Character.charCount(text.codePointAt(pos)));
                return Cost.CHARACTER;
        }
    }

    private Cost parseQuantifiers(Cost element) {
        Cost cost = element;
        Cost repeated = parseQuantifier(cost);
        while (repeated != null) {
            if (isAt('?') || isAt('+')) { // reluctant or possessive quantifier
                copy(1);
            }
            cost = repeated;
            repeated = parseQuantifier(cost);
        }
        return cost;
    }

    /** Parses one quantifier and applies it to the element. Returns null if no quantifier follows. */
    private @Nullable Cost parseQuantifier(Cost element) {
        if (isAt('*') || isAt('+') || isAt('?')) {
            char quantifier = text.charAt(pos);
            copy(1);
            return repeat(element, quantifier == '+' ? 1 : 0, quantifier == '?' ? 1 : UNBOUNDED);
        }
        Matcher count = COUNTED_QUANTIFIER.matcher(text).region(pos, text.length());
        if (!count.lookingAt()) {
            return null;
        }
        copy(count.end() - pos);
        int min = parseCount(count.group(1));
        if (count.group(2) == null) {
            return repeat(element, min, min);
        }
        return repeat(element, min, count.group(3).isEmpty() ? UNBOUNDED : parseCount(count.group(3)));
    }

    private Cost repeat(Cost element, int min, int max) {
        if (max == UNBOUNDED || max > 1) {
            iterationFrames = Math.max(iterationFrames, element.frames);
        }
        return element.repeated(min, max);
    }

    private static int parseCount(String digits) {
        return digits.length() > MAX_DIGITS ? MAX_SIZE + 1 : Integer.parseInt(digits);
    }

    private Cost parseGroup() {
        boolean wasInLookBehind = isInLookBehind;
        boolean isLookAround = false;
        copy(1);
        if (isAt('?')) {
            Matcher matcher = GROUP_PREFIX.matcher(text).region(pos, text.length());
            if (!matcher.lookingAt()) {
                throw new PatternRejectedException("unrecognized character after (?");
            }
            String prefix = matcher.group();
            if (prefix.startsWith("?P")) { // java.util.regex spells a named group without the P
                javaSyntax.append('?');
                pos += 2;
                copy(prefix.length() - 2);
            } else {
                copy(prefix.length());
            }
            if (prefix.endsWith(")")) {
                return Cost.EMPTY; // inline flags for the rest of the group
            }
            isLookAround = prefix.endsWith("=") || prefix.endsWith("!");
            if (isLookAround && isInLookBehind) {
                throw new PatternRejectedException("look-around inside of look-behind is not supported");
            }
            isInLookBehind |= isLookAround && prefix.startsWith("?<");
        }
        Cost inner = parseAlternation();
        isInLookBehind = wasInLookBehind;
        if (isAt(')')) {
            copy(1);
        }
        return new Cost(
                inner.size + 1,
                isLookAround || inner.canBeEmpty,
                inner.emptyPaths,
                inner.idleSteps + 1,
                inner.frames + GROUP_FRAMES);
    }

    private Cost parseEscape() {
        char c = pos + 1 < text.length() ? text.charAt(pos + 1) : ' ';
        if (c == 'Q') {
            int end = text.indexOf("\\E", pos);
            int length = (end < 0 ? text.length() : end) - pos;
            copy(end < 0 ? length : length + 2);
            return new Cost(length, length == 2, 1, 1, 0);
        }
        Matcher longEscape = LONG_ESCAPE.matcher(text).region(pos, text.length());
        copy(longEscape.lookingAt() ? longEscape.end() - pos : Math.min(2, text.length() - pos));
        if ("bBAzZG".indexOf(c) >= 0) {
            return Cost.ANCHOR;
        }
        boolean isReference = c == 'k' || (c >= '1' && c <= '9');
        return isReference ? Cost.ANCHOR : Cost.CHARACTER;
    }

    /** Parses a character class such as {@code [^a-z[:digit:]]}. */
    private void parseCharacterClass() {
        copy(isAt("[^") ? 2 : 1);
        if (isAt(']')) {
            javaSyntax.append('\\');
            copy(1);
        }
        while (pos < text.length() && !isAt(']')) {
            Matcher namedClass = NAMED_CLASS.matcher(text).region(pos, text.length());
            if (namedClass.lookingAt()) {
                String name = namedClass.group(1);
                String defaultName = "\\p{" + Character.toUpperCase(name.charAt(0)) + name.substring(1) + "}";
                javaSyntax.append(JAVA_CLASSES.getOrDefault(name, defaultName));
                pos = namedClass.end();
            } else if (isAt("\\Q") || isAt("\\E")) {
                throw new PatternRejectedException("\\Q and \\E are not supported in a character class");
            } else if (isAt('\\')) {
                copy(Math.min(2, text.length() - pos));
            } else { // escape [ and &, which are special in java.util.regex
                javaSyntax.append(isAt('[') || isAt('&') ? "\\" : "");
                copy(1);
            }
        }
        if (pos < text.length()) {
            copy(1);
        }
    }

    private boolean isAt(char c) {
        return pos < text.length() && text.charAt(pos) == c;
    }

    private boolean isAt(String prefix) {
        return text.startsWith(prefix, pos);
    }

    private void copy(int length) {
        javaSyntax.append(text, pos, pos + length);
        pos += length;
    }
}
