package io.leveret.model.definition;

import io.leveret.model.definition.PatternStructure.RefusedException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * A regular expression from a user, which may match any part of a name. No expression can hold a thread: the most costly
 * take some milliseconds for a name. The result depends only on the expression and the name, so that all nodes get the
 * same. Immutable; any thread.
 *
 * <p>{@code java.util.regex} matches it, since it is fast for the expressions that people write, and has nearly all of
 * PCRE. It tries one match after the other, which takes for ever for an expression such as {@code (a+)+b}. So it may only
 * read a number of characters for a name. After that, RE2 decides, whose time grows with the length of the name. RE2 has
 * no look-around and no back-references: an expression with these does not match when the bound is reached.
 */
public final class BoundedPattern {
    private static final int CHARACTERS_MAX = 4096;
    /** Characters that {@code java.util.regex} may read for a name. */
    private static final int READS_MAX = 20_000;
    /** Steps that it may take for a name. It has no hook to count them, so this bounds the characters, too. */
    private static final int STEPS_MAX = 2_000_000;

    private final Pattern pattern;
    private final int readsMax;
    private final com.google.re2j.@Nullable Pattern linear;

    private BoundedPattern(Pattern pattern, int readsMax, com.google.re2j.@Nullable Pattern linear) {
        this.pattern = pattern;
        this.readsMax = readsMax;
        this.linear = linear;
    }

    /** @throws IllegalArgumentException when the expression is not valid, or could take too long */
    public static BoundedPattern compile(String expression) {
        if (expression.length() > CHARACTERS_MAX) {
            throw new RefusedException("longer than " + CHARACTERS_MAX + " characters");
        }
        PatternStructure structure = new PatternStructure(expression);
        return new BoundedPattern(
                Pattern.compile(structure.forJava(), Pattern.UNIX_LINES),
                Math.min(READS_MAX, STEPS_MAX / structure.idleSteps()),
                linear(expression));
    }

    private static com.google.re2j.@Nullable Pattern linear(String expression) {
        try {
            return com.google.re2j.Pattern.compile(expression);
        } catch (com.google.re2j.PatternSyntaxException e) {
            return null; // with look-around, a back-reference or another part of PCRE that RE2 does not have
        }
    }

    /** Whether the expression matches a part of the text within the bound. */
    public boolean isIn(String text) {
        try {
            return pattern.matcher(new CountedText(text, readsMax)).find();
        } catch (CountedText.TooManyReadsException | StackOverflowError e) {
            return linear != null && linear.matcher(text).find();
        }
    }

    /** The error in an expression, or nothing. */
    static Optional<Fault> fault(String expression) {
        try {
            compile(expression);
            return Optional.empty();
        } catch (RefusedException e) {
            return Optional.of(new Fault(String.valueOf(e.getMessage()), 0));
        } catch (PatternSyntaxException e) {
            return Optional.of(faultOf(expression, e));
        }
    }

    private static Fault faultOf(String expression, PatternSyntaxException e) {
        String java = e.getDescription();
        if (java.startsWith("Unclosed group")) {
            return new Fault("missing )", expression.length());
        }
        if (java.startsWith("Unclosed character class") || java.startsWith("Illegal character range")) {
            return new Fault("missing terminating ] for character class", expression.length());
        }
        if (java.startsWith("Dangling meta character")) {
            return new Fault("nothing to repeat", Math.max(e.getIndex(), 0));
        }
        if (java.startsWith("Unmatched closing ')'")) {
            return new Fault("unmatched parentheses", Math.max(e.getIndex() + 1, 0));
        }
        if (expression.endsWith("\\")) {
            return new Fault("\\ at end of pattern", expression.length());
        }
        return new Fault(java.toLowerCase(Locale.ROOT), Math.max(e.getIndex(), 0));
    }

    /** An error, and the index where the parser found it. */
    record Fault(String what, int index) {}
}
