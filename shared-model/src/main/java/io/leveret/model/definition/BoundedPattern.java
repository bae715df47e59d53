package io.leveret.model.definition;

import io.leveret.model.ShortString;
import io.leveret.model.definition.PatternAnalyzer.PatternRejectedException;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * A user-supplied regular expression with a bounded matching time. It may match any part of a name, and the most
 * expensive expressions take a few milliseconds per name. The result depends only on the expression and the name, so
 * all nodes agree on it. Immutable and thread-safe.
 *
 * <p>{@code java.util.regex} is tried first, because it is fast for typical expressions and supports nearly all of
 * PCRE. But it backtracks, which takes exponential time for an expression such as {@code (a+)+b}, so it may read only a
 * limited number of characters per name. Past that limit, RE2 takes over, which runs in linear time. RE2 supports
 * neither look-around nor back-references, so an expression that uses them cannot then be evaluated, and counts as not
 * matching. RE2 alone would also be up to sixty times slower, and a time limit could make nodes disagree.
 */
public final class BoundedPattern {
    private static final int MAX_EXPRESSION_LENGTH = 4096;
    /** Maximum number of character reads by {@code java.util.regex} per name. */
    private static final int MAX_READS = 20_000;
    /** Maximum number of regex engine steps per name. Enforced via the read limit, since steps cannot be counted. */
    private static final int MAX_STEPS = 2_000_000;

    /** Maximum recursion depth of the engine. A default 1 MiB stack holds more frames, even before JIT compilation. */
    private static final int MAX_FRAMES = 7_000;

    private static final Optional<Boolean> FOUND = Optional.of(true);
    private static final Optional<Boolean> NOT_FOUND = Optional.of(false);

    /** Matches the literal characters at the start of an expression, except one that a quantifier may follow. */
    private static final Pattern LEADING_LITERAL =
            Pattern.compile("\\^?((?:[\\w:/-]|\\\\[.-]){1,64})(?![*+?{(]|\\\\[QE])");

    private final String expression;
    private final Pattern pattern;
    private final int maxReads;

    /** The text that every match starts with. Rules out most names several times faster than the engine does. */
    private final String literal;

    private final boolean isAnchored;
    private final boolean isLiteral;

    /** The RE2 fallback, created lazily because few expressions ever need it. */
    private volatile @Nullable LinearPattern fallback;

    private BoundedPattern(String expression, PatternAnalyzer analysis, UnaryOperator<String> dialect) {
        this.expression = expression;
        this.pattern = Pattern.compile(dialect.apply(analysis.toJavaSyntax()), Pattern.UNIX_LINES);
        this.maxReads = Math.min(MAX_READS, MAX_STEPS / analysis.idleSteps());
        Matcher leading = LEADING_LITERAL.matcher(pattern.pattern());
        this.literal = !pattern.pattern().contains("|") && leading.lookingAt()
                ? leading.group(1).replace("\\", "")
                : "";
        this.isLiteral =
                !literal.isEmpty() && leading.end() == pattern.pattern().length();
        this.isAnchored = pattern.pattern().startsWith("^");
    }

    /** Compiles an expression. Throws {@link IllegalArgumentException} if it is invalid or too expensive to match. */
    public static BoundedPattern compile(String expression) {
        return compile(expression, UnaryOperator.identity());
    }

    /** @param dialect rewrites the expression in the syntax of {@link Pattern}. The RE2 fallback ignores it. */
    @SuppressWarnings("IllegalCatch") // the JDK's parser also throws undocumented exceptions
    static BoundedPattern compile(String expression, UnaryOperator<String> dialect) {
        if (expression.length() > MAX_EXPRESSION_LENGTH) {
            throw new PatternRejectedException("longer than " + MAX_EXPRESSION_LENGTH + " characters");
        }
        try {
            return new BoundedPattern(expression, new PatternAnalyzer(expression), dialect);
        } catch (PatternRejectedException | PatternSyntaxException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new PatternRejectedException("regular expression cannot be compiled");
        }
    }

    /** Returns whether the expression matches any part of the text, or false if evaluation fails. Never throws. */
    public boolean isIn(String text) {
        return search(text).orElse(false);
    }

    /** Like {@link #isIn}, but returns empty if java.util.regex exceeds its limit and the RE2 fallback fails too. */
    @SuppressWarnings("IllegalCatch") // java.util.regex can throw even for an expression that compiled
    public Optional<Boolean> search(String text) {
        if (isAnchored ? !text.startsWith(literal) : !text.contains(literal)) {
            return NOT_FOUND;
        }
        if (isLiteral) {
            return FOUND;
        }
        try {
            return pattern.matcher(new ReadLimitedCharSequence(text, maxReads)).find() ? FOUND : NOT_FOUND;
        } catch (RuntimeException | StackOverflowError e) {
            return fallback().search(text);
        }
    }

    /** Returns text that every matching name contains. May be empty. */
    public String requiredText() {
        return literal;
    }

    /** Returns whether {@link #search} can return empty for some input. */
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

    /** Returns the error in an expression, or empty if it is valid. */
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

    /** Rejects expressions that might overflow the stack, since the match result could then differ between nodes. */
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

    record PatternError(String message, int index) {}
}
