package io.leveret.model.control;

import org.jspecify.annotations.Nullable;

/** The control API version, sent with requests and responses. A node accepts peers up to one version newer. */
public final class ControlVersion {
    public static final String HEADER = "Leveret-Api";

    /** Incremented in each release that changes the API other than by adding paths or fields. */
    public static final int CURRENT = 3;

    /** The version assumed when the header is missing, as in release 0.2.0. */
    private static final int FIRST = 1;

    private ControlVersion() {}

    /** Parses the peer's version from its header. */
    public static int of(@Nullable String header) {
        return header != null && header.matches("[0-9]{1,9}") ? Integer.parseInt(header) : FIRST;
    }

    /** Returns whether this release can work with the given version. */
    public static boolean isSupported(int version) {
        return version <= CURRENT + 1;
    }
}
