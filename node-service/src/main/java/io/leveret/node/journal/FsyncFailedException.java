package io.leveret.node.journal;

import java.io.IOException;

/** Thrown when an fsync fails. The node stops, as the disk's content is unknown and a retry may falsely succeed. */
final class FsyncFailedException extends Exception {
    private static final long serialVersionUID = 1;

    FsyncFailedException(String file, IOException cause) {
        super("fsync of " + file + " failed", cause);
    }
}
