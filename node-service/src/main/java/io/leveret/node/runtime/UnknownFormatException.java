package io.leveret.node.runtime;

import java.io.IOException;

/** Stored data is intact, and in a format that this release does not know. That is no damage, so nothing may repair it. */
public final class UnknownFormatException extends IOException {
    private static final long serialVersionUID = 1;

    /**
     * @param location the file
     * @param detail what is unknown in it, such as "version 7"
     */
    public UnknownFormatException(Object location, String detail) {
        super(location + " has a format that this release of Leveret cannot read: " + detail
                + ". It is not corrupt, and was left unchanged." + " Start the node with the release that wrote it: see"
                + " docs/operating/upgrading.md");
    }
}
