package io.leveret.node.journal;

import io.leveret.node.runtime.DiskStallDetector;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Storage decorator that tracks each operation to detect disk stalls. It never aborts an operation. */
final class TimedStorage implements FileStorage {
    private final FileStorage storage;
    private final DiskStallDetector stallDetector;

    TimedStorage(FileStorage storage, DiskStallDetector stallDetector) {
        this.storage = storage;
        this.stallDetector = stallDetector;
    }

    @FunctionalInterface
    private interface Call<T, E extends Exception> {
        T run() throws E;
    }

    @FunctionalInterface
    private interface Action {
        void run() throws IOException;
    }

    private <T, E extends Exception> T timed(String label, String file, Call<T, E> call) throws E {
        DiskStallDetector.Operation operation = stallDetector.startOperation(label, file);
        try {
            return call.run();
        } finally {
            operation.end();
        }
    }

    @Override
    public LogFile open(String name) throws IOException {
        return timed("open", name, () -> new TimedFile(storage.open(name)));
    }

    @Override
    public List<String> list() throws IOException {
        return timed("listing", "the journal", storage::list);
    }

    @Override
    public void syncDirectory() throws FsyncFailedException {
        DiskStallDetector.Operation operation = stallDetector.startOperation("fsync", "the journal directory");
        try {
            storage.syncDirectory();
        } finally {
            operation.end();
        }
    }

    @Override
    public void close() {
        storage.close();
    }

    private final class TimedFile implements LogFile {
        private final LogFile file;

        TimedFile(LogFile file) {
            this.file = file;
        }

        private void runTimed(String label, Action action) throws IOException {
            DiskStallDetector.Operation operation = stallDetector.startOperation(label, file.name());
            try {
                action.run();
            } finally {
                operation.end();
            }
        }

        @Override
        public String name() {
            return file.name();
        }

        @Override
        public int read(ByteBuffer target, long offset) throws IOException {
            return timed("read", file.name(), () -> file.read(target, offset));
        }

        @Override
        public void write(ByteBuffer source, long offset) throws IOException {
            runTimed("write", () -> file.write(source, offset));
        }

        @Override
        public void force() throws IOException {
            runTimed("fsync", file::force);
        }

        @Override
        public long size() throws IOException {
            return timed("stat", file.name(), file::size);
        }

        @Override
        public void truncate(long size) throws IOException {
            runTimed("truncation", () -> file.truncate(size));
        }

        @Override
        public void renameTo(String name) throws IOException {
            runTimed("rename", () -> file.renameTo(name));
        }

        @Override
        public void delete() throws IOException {
            runTimed("deletion", file::delete);
        }
    }
}
