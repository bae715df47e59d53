package io.leveret.node.journal;

import java.io.IOException;

/**
 * Thrown when an fsync fails. The disk's content is then unknown and a retry may falsely succeed, so the node stops.
 */
final class FsyncFailedException extends Exception {
    private static final long serialVersionUID = 1;

    FsyncFailedException(String file, IOException cause) {
        super("fsync of " + file + " failed", cause);
    }
}
