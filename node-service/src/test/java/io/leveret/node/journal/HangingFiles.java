package io.leveret.node.journal;

import io.leveret.node.runtime.DiskStallDetector;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.NodeClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** Files on a disk that can hang: while it does, no read, write or fsync returns. */
public final class HangingFiles implements FileStorage {
    private final FileStorage storage;
    private boolean isHanging;

    private HangingFiles(FileStorage storage) {
        this.storage = storage;
    }

    /** A disk with a journal. */
    public record Disk(HangingFiles files, FileJournal journal) {}

    public static Disk open(
            Path directory, JournalSettings settings, NodeClock clock, FaultHandler faults, DiskStallDetector deadline)
            throws IOException {
        HangingFiles files = new HangingFiles(new DiskStorage(directory, 16));
        return new Disk(files, FileJournal.open(new TimedStorage(files, deadline), settings, clock, faults));
    }

    public synchronized void hang(boolean isHangingNow) {
        isHanging = isHangingNow;
        notifyAll();
    }

    private synchronized void answer() {
        while (isHanging) {
            try {
                wait();
            } catch (InterruptedException e) {
                // As in the kernel, nothing wakes the thread but the disk.
                continue;
            }
        }
    }

    @Override
    public LogFile open(String name) throws IOException {
        answer();
        return new HangingFile(storage.open(name));
    }

    @Override
    public List<String> list() throws IOException {
        return storage.list();
    }

    @Override
    public void syncDirectory() throws FsyncFailedException {
        answer();
        storage.syncDirectory();
    }

    @Override
    public void close() {
        storage.close();
    }

    private final class HangingFile implements LogFile {
        private final LogFile file;

        HangingFile(LogFile file) {
            this.file = file;
        }

        @Override
        public String name() {
            return file.name();
        }

        @Override
        public int read(ByteBuffer target, long offset) throws IOException {
            answer();
            return file.read(target, offset);
        }

        @Override
        public void write(ByteBuffer source, long offset) throws IOException {
            answer();
            file.write(source, offset);
        }

        @Override
        public void force() throws IOException {
            answer();
            file.force();
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void truncate(long size) throws IOException {
            answer();
            file.truncate(size);
        }

        @Override
        public void renameTo(String name) throws IOException {
            answer();
            file.renameTo(name);
        }

        @Override
        public void delete() throws IOException {
            answer();
            file.delete();
        }
    }
}
