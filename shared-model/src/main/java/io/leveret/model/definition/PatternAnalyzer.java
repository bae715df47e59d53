package io.leveret.model.definition;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads how a regular expression is built, to judge its cost before an engine compiles it. Errors are left to the
 * engine. Pure; reading takes time in proportion to the length of the expression.
 *
 * <p>The <em>size</em> counts each element as often as the repetitions around it say: {@code (ab){10}} has more than 20.
 * RE2 follows all matches at once, and does at most that much work for each character of a name.
 *
 * <p>The <em>idle steps</em> bound how many elements {@code java.util.regex} tries between two characters that it reads.
 * It tries one match after the other, and {@code (|){30}} can match nothing in 2^30 ways.
 */
final class PatternAnalyzer {
    /** Names have at most 255 bytes, and so no use for more. */
    private static final int SIZE_MAX = 5_000;

    /** Enough for a choice between hundreds of names. */
    private static final int IDLE_STEPS_MAX = 1_500;

    /** Engines call themselves for each level. */
    private static final int DEPTH_MAX = 25;

    /** A call for the start of a group, one for its end, and two for a choice in it. */
    private static final int GROUP_FRAMES = 4;

    private static final int UNBOUNDED = -1;
    private static final int DIGITS_MAX = 8;

    private static final Pattern COUNT = Pattern.compile("\\{(\\d+)(?:(,)(\\d*))?}");
    /** What follows the parenthesis of a group. The option x is missing: it would change how the rest is to be read. */
    private static final Pattern GROUP_KIND =
            Pattern.compile("\\?(?:[:>=!]|<[=!]|P?<\\w+>|[imsuU]*(?:-[imsuU]+)?[:)])");

    private static final Pattern LONG_ESCAPE = Pattern.compile("\\\\(?:[xpPN]\\{[^}]*}|k<[^>]*>|c.)", Pattern.DOTALL);
    private static final Pattern NAMED_CLASS = Pattern.compile("\\[:([a-z]+):]");
    /** The classes that {@code java.util.regex} names differently. */
    private static final Map<String, String> JAVA_CLASSES =
            Map.of("xdigit", "\\p{XDigit}", "space", "\\s", "word", "\\w", "ascii", "\\p{ASCII}");

    private final String text;
    private final StringBuilder java = new StringBuilder();
    private final Cost whole;
    private int at;
    private int depth;
    private boolean isInLookBehind;

    /** The most frames that one round of a repeated group leaves on the stack. */
    private long roundFrames;

    /** @throws PatternRejectedException when the expression is too large, or nested too deeply */
    PatternAnalyzer(String expression) {
        text = expression;
        Cost read = alternatives();
        while (at < text.length()) { // there is a parenthesis too many, which the engines report
            copy(1);
            read = read.then(alternatives());
        }
        whole = read;
    }

    /** No engine should compile the expression. */
    static final class PatternRejectedException extends IllegalArgumentException {
        PatternRejectedException(String reason) {
            super(reason);
        }
    }

    /** At least 1. */
    int idleSteps() {
        return (int) Math.max(1, whole.idleSteps);
    }

    /** About how deep the calls of {@code java.util.regex} can nest for a text of this length. */
    long frames(int length) {
        return whole.frames + length * (roundFrames + 1);
    }

    /** The expression with character classes as {@code java.util.regex} writes them. */
    String forJava() {
        return java.toString();
    }

    /**
     * A part of the expression.
     *
     * @param ways in how many ways a match can go through this part, or through its rest, without reading a character
     * @param frames the calls that one pass leaves on the stack, without those that read a character
     */
    private record Cost(long size, boolean canBeEmpty, long ways, long idleSteps, long frames) {
        static final Cost NOTHING = new Cost(0, true, 1, 0, 0);
        static final Cost CHARACTER = new Cost(1, false, 1, 1, 0);
        static final Cost POSITION = new Cost(1, true, 1, 1, 1);

        Cost {
            if (size > SIZE_MAX || ways > IDLE_STEPS_MAX || idleSteps > IDLE_STEPS_MAX) {
                throw new PatternRejectedException("regular expression is too large");
            }
        }

        Cost then(Cost next) {
            // Between two parts that read, only the end of the one and the start of the other are idle.
            long steps = canBeEmpty || next.canBeEmpty
                    ? idleSteps + ways * next.idleSteps
                    : Math.max(idleSteps, next.idleSteps);
            return new Cost(
                    size + next.size, canBeEmpty && next.canBeEmpty, ways * next.ways, steps, frames + next.frames);
        }

        Cost or(Cost other) {
            return new Cost(
                    size + other.size + 1,
                    canBeEmpty || other.canBeEmpty,
                    canBeEmpty && other.canBeEmpty ? ways + other.ways : Math.max(ways, other.ways),
                    idleSteps + other.idleSteps + 1,
                    Math.max(frames, other.frames));
        }

        Cost repeated(int least, int most) {
            // A group without content counts, too: repeating it takes time.
            long all = Math.max(1, size) * Math.max(1, Math.max(least, most));
            // A round that cannot be empty reads. Of others, the engine tries two if there may be any number.
            int rounds = !canBeEmpty ? 1 : most == UNBOUNDED ? Math.max(2, least) : most;
            long through = 0;
            long waysOfRound = 1;
            for (int round = 0; round < rounds && through <= IDLE_STEPS_MAX; round++) {
                waysOfRound *= ways;
                through += waysOfRound;
            }
            return new Cost(
                    all,
                    canBeEmpty || least == 0,
                    canBeEmpty ? through + 1 : ways,
                    (through + 1) * (idleSteps + 1),
                    (frames + 2) * rounds);
        }
    }

    private Cost alternatives() {
        if (++depth > DEPTH_MAX) {
            throw new PatternRejectedException("regular expression is nested too deeply");
        }
        Cost read = sequence();
        while (isAt('|')) {
            copy(1);
            read = read.or(sequence());
        }
        depth--;
        return read;
    }

    private Cost sequence() {
        Cost read = Cost.NOTHING;
        while (at < text.length() && !isAt('|') && !isAt(')')) {
            read = read.then(repetition(element()));
        }
        return read;
    }

    private Cost element() {
        switch (text.charAt(at)) {
            case '(':
                return group();
            case '[':
                characterClass();
                return Cost.CHARACTER;
            case '\\':
                return escape();
            case '^', '$':
                copy(1);
                return Cost.POSITION;
            case '{': // not a repetition
                java.append('\\');
                copy(1);
                return Cost.CHARACTER;
            default:
                copy(Character.charCount(text.codePointAt(at)));
                return Cost.CHARACTER;
        }
    }

    private Cost repetition(Cost element) {
        Cost read = element;
        Cost repeated = repeated(read);
        while (repeated != null) {
            if (isAt('?') || isAt('+')) { // as few as possible, or as many without trying fewer
                copy(1);
            }
            read = repeated;
            repeated = repeated(read);
        }
        return read;
    }

    /** Reads one repetition. Null when there is none here. */
    private @Nullable Cost repeated(Cost element) {
        if (isAt('*') || isAt('+') || isAt('?')) {
            char sign = text.charAt(at);
            copy(1);
            return repeat(element, sign == '+' ? 1 : 0, sign == '?' ? 1 : UNBOUNDED);
        }
        Matcher count = COUNT.matcher(text).region(at, text.length());
        if (!count.lookingAt()) {
            return null;
        }
        copy(count.end() - at);
        int least = number(count.group(1));
        if (count.group(2) == null) {
            return repeat(element, least, least);
        }
        return repeat(element, least, count.group(3).isEmpty() ? UNBOUNDED : number(count.group(3)));
    }

    private Cost repeat(Cost element, int least, int most) {
        if (most == UNBOUNDED || most > 1) {
            roundFrames = Math.max(roundFrames, element.frames);
        }
        return element.repeated(least, most);
    }

    private static int number(String digits) {
        return digits.length() > DIGITS_MAX ? SIZE_MAX + 1 : Integer.parseInt(digits);
    }

    private Cost group() {
        boolean wasInLookBehind = isInLookBehind;
        boolean isLookAround = false;
        copy(1);
        if (isAt('?')) {
            Matcher kind = GROUP_KIND.matcher(text).region(at, text.length());
            if (!kind.lookingAt()) {
                throw new PatternRejectedException("unrecognized character after (?");
            }
            String sign = kind.group();
            if (sign.startsWith("?P")) { // java.util.regex writes a named group without the P
                java.append('?');
                at += 2;
                copy(sign.length() - 2);
            } else {
                copy(sign.length());
            }
            if (sign.endsWith(")")) {
                return Cost.NOTHING; // options for the rest of the group
            }
            isLookAround = sign.endsWith("=") || sign.endsWith("!");
            if (isLookAround && isInLookBehind) {
                throw new PatternRejectedException("look-around inside of look-behind is not supported");
            }
            isInLookBehind |= isLookAround && sign.startsWith("?<");
        }
        Cost inside = alternatives();
        isInLookBehind = wasInLookBehind;
        if (isAt(')')) {
            copy(1);
        }
        return new Cost(
                inside.size + 1,
                isLookAround || inside.canBeEmpty,
                inside.ways,
                inside.idleSteps + 1,
                inside.frames + GROUP_FRAMES);
    }

    private Cost escape() {
        char letter = at + 1 < text.length() ? text.charAt(at + 1) : ' ';
        if (letter == 'Q') {
            int end = text.indexOf("\\E", at);
            int length = (end < 0 ? text.length() : end) - at;
            copy(end < 0 ? length : length + 2);
            return new Cost(length, length == 2, 1, 1, 0);
        }
        Matcher longer = LONG_ESCAPE.matcher(text).region(at, text.length());
        copy(longer.lookingAt() ? longer.end() - at : Math.min(2, text.length() - at));
        if ("bBAzZG".indexOf(letter) >= 0) {
            return Cost.POSITION;
        }
        boolean isReference = letter == 'k' || (letter >= '1' && letter <= '9');
        return isReference ? Cost.POSITION : Cost.CHARACTER;
    }

    /** Reads a class such as {@code [^a-z[:digit:]]}. */
    private void characterClass() {
        copy(isAt("[^") ? 2 : 1);
        if (isAt(']')) {
            java.append('\\');
            copy(1);
        }
        while (at < text.length() && !isAt(']')) {
            Matcher named = NAMED_CLASS.matcher(text).region(at, text.length());
            if (named.lookingAt()) {
                String name = named.group(1);
                String usual = "\\p{" + Character.toUpperCase(name.charAt(0)) + name.substring(1) + "}";
                java.append(JAVA_CLASSES.getOrDefault(name, usual));
                at = named.end();
            } else if (isAt("\\Q") || isAt("\\E")) {
                throw new PatternRejectedException("\\Q and \\E are not supported in a character class");
            } else if (isAt('\\')) {
                copy(Math.min(2, text.length() - at));
            } else { // [ and & have a meaning of their own in java.util.regex
                java.append(isAt('[') || isAt('&') ? "\\" : "");
                copy(1);
            }
        }
        if (at < text.length()) {
            copy(1);
        }
    }

    private boolean isAt(char letter) {
        return at < text.length() && text.charAt(at) == letter;
    }

    private boolean isAt(String letters) {
        return text.startsWith(letters, at);
    }

    private void copy(int length) {
        java.append(text, at, at + length);
        at += length;
    }
}
