package io.leveret.model;

import java.util.Arrays;

/** Recognises other spellings of the name of a JSON field or query parameter. Deterministic. */
public final class FieldNames {
    /** One edit turns shorter names into unrelated words, such as "node" into "mode". */
    private static final int MIN_LENGTH_FOR_EDIT = 5;

    private FieldNames() {}

    /** Whether the names differ only in case and separators. */
    public static boolean isSame(String name, String expected) {
        return normalize(name).equals(normalize(expected));
    }

    /** Whether the names differ only in case, separators, a plural s, and one wrong or swapped letter. */
    public static boolean resembles(String name, String expected) {
        if (name.length() > 2 * expected.length() + 2) {
            return false;
        }
        String actual = normalize(name);
        String wanted = normalize(expected);
        if (actual.equals(wanted + "s") || wanted.equals(actual + "s") || isTransposed(actual, wanted)) {
            return true;
        }
        return EditDistance.between(actual, wanted) <= (wanted.length() < MIN_LENGTH_FOR_EDIT ? 0 : 1);
    }

    private static String normalize(String name) {
        StringBuilder letters = new StringBuilder();
        name.codePoints()
                .filter(Character::isLetter)
                .map(Character::toLowerCase)
                .forEach(letters::appendCodePoint);
        return letters.toString();
    }

    private static boolean isTransposed(String first, String second) {
        int i = Arrays.mismatch(first.toCharArray(), second.toCharArray());
        return i >= 0
                && i + 1 < first.length()
                && second.equals(
                        first.substring(0, i) + first.charAt(i + 1) + first.charAt(i) + first.substring(i + 2));
    }
}
