package io.leveret.node.journal;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A journal file. Reads and writes are positional, so several threads may use it concurrently. */
interface LogFile {
    String name();

    /** Reads from the offset until the buffer is full or the file ends. Returns the number of bytes. */
    int read(ByteBuffer target, long offset) throws IOException;

    void write(ByteBuffer source, long offset) throws IOException;

    /** Runs fdatasync. After a failure the content of the disk is unknown. */
    void force() throws IOException;

    /** Like {@link #force}, but reports a failure as fatal. */
    default void forceOrFail() throws FsyncFailedException {
        try {
            force();
        } catch (IOException e) {
            throw new FsyncFailedException(name(), e);
        }
    }

    long size() throws IOException;

    void truncate(long size) throws IOException;

    void renameTo(String name) throws IOException;

    void delete() throws IOException;
}
