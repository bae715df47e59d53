package io.leveret.model;

/** Checks the length of names. */
final class Names {
    private Names() {}

    static void check(String what, String value, boolean mayBeEmpty) {
        if (value.isEmpty() && !mayBeEmpty) {
            throw new IllegalArgumentException(what + " must not be empty");
        }
        ShortString.checked(what, value);
    }
}
