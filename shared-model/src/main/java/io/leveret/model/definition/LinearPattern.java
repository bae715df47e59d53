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
    private static final int ENDLESS_FIRST = 0x1C80;

    private static final int ENDLESS_LAST = 0x1C88;

    /** RE2/J skips this search for a range that has all letters between these two. */
    private static final int FOLDED_FIRST = 'A';

    private static final int FOLDED_LAST = 0x1044F;

    private static final Pattern IGNORING_CASE = Pattern.compile("\\(\\?[msU]*i");

    /** A character or an escape. The groups have a hexadecimal and an octal number. */
    private static final Pattern LETTER =
            Pattern.compile("\\\\x(\\{\\p{XDigit}++}|\\p{XDigit}{2})|\\\\([0-7]{1,3})|\\\\?.", Pattern.DOTALL);

    private final com.google.re2j.@Nullable Pattern compiled;

    LinearPattern(String expression) {
        compiled = compilesForEver(expression) ? null : compile(expression);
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
    Optional<Boolean> isIn(String text) {
        try {
            return Optional.ofNullable(compiled).map(each -> each.matcher(text).find());
        } catch (RuntimeException e) {
            return Optional.empty();
        }
    }

    /** Errs on the side of caution: after a bracket, every hyphen counts as a range. */
    private static boolean compilesForEver(String expression) {
        if (!IGNORING_CASE.matcher(expression).find()) {
            return false;
        }
        List<MatchResult> letters = LETTER.matcher(expression).results().toList();
        boolean mayBeInClass = false;
        for (int i = 0; i < letters.size(); i++) {
            boolean isRange = mayBeInClass
                    && i + 2 < letters.size()
                    && letters.get(i + 1).group().equals("-");
            int letter = codePoint(letters.get(i));
            if (isEndless(letter, letter) || (isRange && isEndless(letter, codePoint(letters.get(i + 2))))) {
                return true;
            }
            mayBeInClass |= letter == '[';
        }
        return false;
    }

    private static boolean isEndless(int first, int last) {
        return first <= ENDLESS_LAST && last >= ENDLESS_FIRST && (first > FOLDED_FIRST || last < FOLDED_LAST);
    }

    private static int codePoint(MatchResult letter) {
        if (letter.group(1) != null) {
            return new BigInteger(letter.group(1).replaceAll("[{}]", ""), 16).intValue();
        }
        String written = letter.group();
        return letter.group(2) != null
                ? Integer.parseInt(letter.group(2), 8)
                : written.codePointBefore(written.length());
    }
}
