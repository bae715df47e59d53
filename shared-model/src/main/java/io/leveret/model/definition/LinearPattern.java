package io.leveret.model.definition;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An expression for RE2, whose time grows only with the length of the text. Immutable; any thread. */
final class LinearPattern {
    /** Old forms of Cyrillic letters. RE2/J searches for their other cases for ever: github.com/google/re2j/issues/168. */
    private static final int FIRST_HANGING_CODE_POINT = 0x1C80;

    private static final int LAST_HANGING_CODE_POINT = 0x1C88;

    /** RE2/J skips this search for a range that has all letters between these two. */
    private static final int FIRST_FOLDED_CODE_POINT = 'A';

    private static final int LAST_FOLDED_CODE_POINT = 0x1044F;

    private static final Pattern CASE_INSENSITIVE_FLAG = Pattern.compile("\\(\\?[msU]*i");

    /** A character or an escape. The groups have a hexadecimal and an octal number. */
    private static final Pattern TOKEN =
            Pattern.compile("\\\\x(\\{\\p{XDigit}++}|\\p{XDigit}{2})|\\\\([0-7]{1,3})|\\\\?.", Pattern.DOTALL);

    private final com.google.re2j.@Nullable Pattern compiled;

    LinearPattern(String expression) {
        compiled = mayHangCompiler(expression) ? null : compile(expression);
    }

    @SuppressWarnings("IllegalCatch") // RE2 refuses the parts of PCRE that it lacks, and has faults of its own
    private static com.google.re2j.@Nullable Pattern compile(String expression) {
        try {
            return com.google.re2j.Pattern.compile(expression);
        } catch (RuntimeException e) {
            return null;
        }
    }

    /** Empty when RE2 cannot tell. */
    @SuppressWarnings("IllegalCatch") // as above
    Optional<Boolean> search(String text) {
        try {
            return Optional.ofNullable(compiled).map(each -> each.matcher(text).find());
        } catch (RuntimeException e) {
            return Optional.empty();
        }
    }

    /** Errs on the side of caution: after a bracket, every hyphen counts as a range. */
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
            if (isHangingRange(codePoint, codePoint)
                    || (isRange && isHangingRange(codePoint, codePoint(tokens.get(i + 2))))) {
                return true;
            }
            mayBeInClass |= codePoint == '[';
        }
        return false;
    }

    private static boolean isHangingRange(int first, int last) {
        return first <= LAST_HANGING_CODE_POINT
                && last >= FIRST_HANGING_CODE_POINT
                && (first > FIRST_FOLDED_CODE_POINT || last < LAST_FOLDED_CODE_POINT);
    }

    private static int codePoint(MatchResult token) {
        if (token.group(1) != null) {
            return new BigInteger(token.group(1).replaceAll("[{}]", ""), 16).intValue();
        }
        String literal = token.group();
        return token.group(2) != null ? Integer.parseInt(token.group(2), 8) : literal.codePointBefore(literal.length());
    }
}
