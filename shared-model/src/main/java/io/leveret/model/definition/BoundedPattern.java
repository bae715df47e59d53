package io.leveret.model.definition;

import io.leveret.model.ShortString;
import io.leveret.model.definition.PatternAnalyzer.PatternRejectedException;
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
 * no look-around and no back-references: an expression with these is undecided when the bound is reached, and counts as
 * not matching.
 */
public final class BoundedPattern {
    private static final int MAX_EXPRESSION_LENGTH = 4096;
    /** Characters that {@code java.util.regex} may read for a name. */
    private static final int MAX_READS = 20_000;
    /** Steps that it may take for a name. It has no hook to count them, so this bounds the characters, too. */
    private static final int MAX_STEPS = 2_000_000;

    /** The usual stack of 1 MiB holds more than this of the engine's calls, even before they are compiled. */
    private static final int MAX_FRAMES = 7_000;

    private static final Optional<Boolean> FOUND = Optional.of(true);
    private static final Optional<Boolean> NOT_FOUND = Optional.of(false);

    private final String expression;
    private final Pattern pattern;
    private final int maxReads;

    /** Null before its first use, which few expressions ever have. */
    private volatile @Nullable LinearPattern fallback;

    private BoundedPattern(String expression, PatternAnalyzer structure) {
        this.expression = expression;
        this.pattern = Pattern.compile(structure.toJavaSyntax(), Pattern.UNIX_LINES);
        this.maxReads = Math.min(MAX_READS, MAX_STEPS / structure.idleSteps());
    }

    /** @throws IllegalArgumentException when the expression is not valid, or could take too long */
    @SuppressWarnings("IllegalCatch") // the parser of the JDK fails with other exceptions, too
    public static BoundedPattern compile(String expression) {
        if (expression.length() > MAX_EXPRESSION_LENGTH) {
            throw new PatternRejectedException("longer than " + MAX_EXPRESSION_LENGTH + " characters");
        }
        try {
            return new BoundedPattern(expression, new PatternAnalyzer(expression));
        } catch (PatternRejectedException | PatternSyntaxException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new PatternRejectedException("regular expression cannot be compiled");
        }
    }

    /** Whether the expression matches a part of the text within the bound. Never throws. */
    public boolean isIn(String text) {
        return search(text).orElse(false);
    }

    /** The same, but empty when neither engine can tell within its bound. */
    @SuppressWarnings("IllegalCatch") // the engine throws for some expressions that it has compiled
    public Optional<Boolean> search(String text) {
        try {
            return pattern.matcher(new ReadLimitedCharSequence(text, maxReads)).find() ? FOUND : NOT_FOUND;
        } catch (RuntimeException | StackOverflowError e) {
            return fallback().search(text);
        }
    }

    /** Whether {@link #search} may be empty for some text. */
    public boolean mayBeUndecided() {
        return fallback().search("").isEmpty();
    }

    private LinearPattern fallback() {
        LinearPattern result = fallback;
        if (result == null) {
            result = new LinearPattern(expression);
            fallback = result;
        }
        return result;
    }

    /** The error in an expression, or nothing. */
    static Optional<PatternError> validate(String expression) {
        try {
            compile(expression);
            return Optional.empty();
        } catch (PatternRejectedException e) {
            return Optional.of(new PatternError(String.valueOf(e.getMessage()), 0));
        } catch (PatternSyntaxException e) {
            return Optional.of(toPatternError(expression, e));
        }
    }

    /**
     * The error in a valid expression whose search in a name might overflow the stack. Whether it does differs between
     * nodes, and so would the result.
     */
    static Optional<PatternError> validateDepth(String expression) {
        return new PatternAnalyzer(expression).frames(ShortString.BYTES_MAX) > MAX_FRAMES
                ? Optional.of(new PatternError("a repeated group is too complex", 0))
                : Optional.empty();
    }

    private static PatternError toPatternError(String expression, PatternSyntaxException e) {
        String description = e.getDescription();
        if (description.startsWith("Unclosed group")) {
            return new PatternError("missing )", expression.length());
        }
        if (description.startsWith("Unclosed character class") || description.startsWith("Illegal character range")) {
            return new PatternError("missing terminating ] for character class", expression.length());
        }
        if (description.startsWith("Dangling meta character")) {
            return new PatternError("nothing to repeat", Math.max(e.getIndex(), 0));
        }
        if (description.startsWith("Unmatched closing ')'")) {
            return new PatternError("unmatched parentheses", Math.max(e.getIndex() + 1, 0));
        }
        if (expression.endsWith("\\")) {
            return new PatternError("\\ at end of pattern", expression.length());
        }
        return new PatternError(description.toLowerCase(Locale.ROOT), Math.max(e.getIndex(), 0));
    }

    /** An error, and the index where the parser found it. */
    record PatternError(String message, int index) {}
}
