package io.leveret.model.control;

import org.jspecify.annotations.Nullable;

/** The version of the control API. Requests and answers carry it. A node serves all earlier versions, and the next one. */
public final class ControlVersion {
    public static final String HEADER = "Leveret-Api";

    /** Raised by one in each release that changes the API, other than by new paths and fields. */
    public static final int CURRENT = 3;

    /** Release 0.2.0 sends no header. */
    private static final int FIRST = 1;

    private ControlVersion() {}

    /** The version of the other side, from its header. */
    public static int of(@Nullable String header) {
        return header != null && header.matches("[0-9]{1,9}") ? Integer.parseInt(header) : FIRST;
    }

    /** Whether this release works with that version. */
    public static boolean isSupported(int version) {
        return version <= CURRENT + 1;
    }
}
