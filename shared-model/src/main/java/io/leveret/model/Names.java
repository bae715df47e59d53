package io.leveret.model;

/** Checks the length of names. */
final class Names {
    private Names() {}

    static void check(String label, String value, boolean mayBeEmpty) {
        if (value.isEmpty() && !mayBeEmpty) {
            throw new IllegalArgumentException(label + " must not be empty");
        }
        ShortString.checked(label, value);
    }
}
