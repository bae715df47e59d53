package io.leveret.node.journal;

import java.io.IOException;
import java.util.List;

/**
 * The files of a journal in one folder, on a disk or simulated in tests. Creations, renames and deletions are durable
 * after {@link #syncDirectory}, bytes after {@link LogFile#force}.
 */
interface FileStorage extends AutoCloseable {
    /** The file of this name. Creates an empty one if there is none. */
    LogFile open(String name) throws IOException;

    List<String> list() throws IOException;

    /**
     * @throws FsyncFailedException for any cause, even a full disk, because it is then unknown which names are on the
     *     disk
     */
    void syncDirectory() throws FsyncFailedException;

    @Override
    void close();
}
