package io.leveret.model.definition;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An expression compiled with RE2, which matches in linear time. Immutable and thread-safe. */
final class LinearPattern {
    /** Start of the Cyrillic range on which RE2/J's case folding loops forever: github.com/google/re2j/issues/168. */
    private static final int FIRST_HANGING = 0x1C80;

    private static final int LAST_HANGING = 0x1C88;

    /** Bounds of RE2/J's case folding. It does not fold a character range that covers both, so that cannot hang. */
    private static final int FIRST_FOLDED = 'A';

    private static final int LAST_FOLDED = 0x1044F;

    private static final Pattern CASE_INSENSITIVE_FLAG = Pattern.compile("\\(\\?[msU]*i");

    /** Matches one character or escape sequence. The groups capture a hexadecimal and an octal number. */
    private static final Pattern TOKEN =
            Pattern.compile("\\\\x(\\{\\p{XDigit}++}|\\p{XDigit}{2})|\\\\([0-7]{1,3})|\\\\?.", Pattern.DOTALL);

    private final com.google.re2j.@Nullable Pattern compiled;

    LinearPattern(String expression) {
        compiled = mayHangCompiler(expression) ? null : compile(expression);
    }

    @SuppressWarnings("IllegalCatch") // RE2/J throws for unsupported PCRE features, and also has bugs
    private static com.google.re2j.@Nullable Pattern compile(String expression) {
        try {
            return com.google.re2j.Pattern.compile(expression);
        } catch (RuntimeException e) {
            return null;
        }
    }

    /** Returns whether the expression matches any part of the text, or empty if RE2 cannot evaluate it. */
    @SuppressWarnings("IllegalCatch") // RE2/J can throw unchecked exceptions while matching
    Optional<Boolean> search(String text) {
        try {
            return Optional.ofNullable(compiled)
                    .map(pattern -> pattern.matcher(text).find());
        } catch (RuntimeException e) {
            return Optional.empty();
        }
    }

    /** Returns whether RE2/J might hang compiling the expression. Any hyphen after a {@code [} counts as a range. */
    private static boolean mayHangCompiler(String expression) {
        if (!CASE_INSENSITIVE_FLAG.matcher(expression).find()) {
            return false;
        }
        List<MatchResult> tokens = TOKEN.matcher(expression).results().toList();
        boolean mayBeInClass = false;
        for (int i = 0; i < tokens.size(); i++) {
            boolean isRange = mayBeInClass
                    && i + 2 < tokens.size()
                    && tokens.get(i + 1).group().equals("-");
            int codePoint = codePoint(tokens.get(i));
            if (mayHang(codePoint, codePoint) || (isRange && mayHang(codePoint, codePoint(tokens.get(i + 2))))) {
                return true;
            }
            mayBeInClass |= codePoint == '[';
        }
        return false;
    }

    private static boolean mayHang(int first, int last) {
        return first <= LAST_HANGING && last >= FIRST_HANGING && (first > FIRST_FOLDED || last < LAST_FOLDED);
    }

    private static int codePoint(MatchResult token) {
        if (token.group(1) != null) {
            return new BigInteger(token.group(1).replaceAll("[{}]", ""), 16).intValue();
        }
        String literal = token.group();
        return token.group(2) != null ? Integer.parseInt(token.group(2), 8) : literal.codePointBefore(literal.length());
    }
}
