package io.leveret.node.runtime;

import java.io.IOException;

/** Thrown for intact data in a format that this release cannot read. Such data must never be repaired. */
public final class UnknownFormatException extends IOException {
    private static final long serialVersionUID = 1;

    /** @param detail the unsupported element, such as "version 7" */
    public UnknownFormatException(Object file, String detail) {
        super(file + " has a format that this release of Leveret cannot read: " + detail
                + ". It is not corrupt, and was left unchanged." + " Start the node with the release that wrote it: see"
                + " docs/operating/upgrading.md");
    }
}
