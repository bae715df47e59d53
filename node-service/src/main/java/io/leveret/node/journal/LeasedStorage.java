package io.leveret.node.journal;

import io.leveret.node.runtime.WriteLease;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * File storage that may be modified only while a lease is held. An fsync succeeds only if the lease is still valid
 * afterwards, so the journal never confirms a record that the directory's next owner may have missed.
 */
final class LeasedStorage implements FileStorage {
    private final FileStorage storage;
    private final WriteLease lease;

    LeasedStorage(FileStorage storage, WriteLease lease) {
        this.storage = storage;
        this.lease = lease;
    }

    @Override
    public LogFile open(String name) throws IOException {
        lease.checkWrite();
        return new LeasedFile(storage.open(name));
    }

    @Override
    public List<String> list() throws IOException {
        return storage.list();
    }

    @Override
    public void syncDirectory() throws FsyncFailedException {
        storage.syncDirectory();
        try {
            lease.checkDurable();
        } catch (IOException e) {
            throw new FsyncFailedException("the journal directory", e);
        }
    }

    @Override
    public void close() {
        storage.close();
    }

    private final class LeasedFile implements LogFile {
        private final LogFile file;

        LeasedFile(LogFile file) {
            this.file = file;
        }

        @Override
        public String name() {
            return file.name();
        }

        @Override
        public int read(ByteBuffer target, long offset) throws IOException {
            return file.read(target, offset);
        }

        @Override
        public void write(ByteBuffer source, long offset) throws IOException {
            lease.checkWrite();
            file.write(source, offset);
        }

        @Override
        public void force() throws IOException {
            file.force();
            lease.checkDurable();
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void truncate(long size) throws IOException {
            lease.checkWrite();
            file.truncate(size);
        }

        @Override
        public void renameTo(String name) throws IOException {
            lease.checkWrite();
            file.renameTo(name);
        }

        @Override
        public void delete() throws IOException {
            lease.checkWrite();
            file.delete();
        }
    }
}
