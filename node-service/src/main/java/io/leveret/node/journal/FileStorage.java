package io.leveret.node.journal;

import java.io.IOException;
import java.util.List;

/**
 * The files in a journal's directory, on disk or simulated in tests. Creations, renames and deletions are durable after
 * {@link #syncDirectory}, and file contents after {@link LogFile#force}.
 */
interface FileStorage extends AutoCloseable {
    /** Opens a file, creating it if it does not exist. */
    LogFile open(String name) throws IOException;

    List<String> list() throws IOException;

    /** @throws FsyncFailedException on any failure, even a full disk, because durability is then unknown */
    void syncDirectory() throws FsyncFailedException;

    @Override
    void close();
}
