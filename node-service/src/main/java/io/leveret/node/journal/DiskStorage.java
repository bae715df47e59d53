package io.leveret.node.journal;

import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * File storage on disk, with a limit on open files. It closes the least recently used file that is neither in use nor
 * dirty, and reopens it on demand. A dirty file stays open, because the kernel reports write-back errors only on open
 * descriptors.
 */
final class DiskStorage implements FileStorage {
    private static final Logger LOG = LoggerFactory.getLogger(DiskStorage.class);

    /** Maximum size of one read or write, as the JDK copies heap buffers to direct memory that it never frees. */
    private static final int SLICE_BYTES = 1 << 20;

    private final Path directory;
    private final int maxOpenFiles;
    private final ReentrantLock lock = new ReentrantLock();
    /** Open files, least recently used first. */
    private final LinkedHashSet<DiskFile> openFiles = new LinkedHashSet<>();

    DiskStorage(Path directory, int maxOpenFiles) throws IOException {
        this.directory = FileTree.createDirectories(directory);
        this.maxOpenFiles = maxOpenFiles;
    }

    @Override
    public LogFile open(String name) throws IOException {
        DiskFile file = new DiskFile(name);
        file.release(file.acquire());
        return file;
    }

    @Override
    public List<String> list() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }

    @Override
    public void syncDirectory() throws FsyncFailedException {
        try {
            AtomicFile.fsyncDirectory(directory);
        } catch (IOException e) {
            throw new FsyncFailedException(directory.toString(), e);
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            for (DiskFile file : List.copyOf(openFiles)) {
                file.closeChannel();
            }
        } finally {
            lock.unlock();
        }
    }

    int openFileCount() {
        lock.lock();
        try {
            return openFiles.size();
        } finally {
            lock.unlock();
        }
    }

    /** The caller must hold the lock. */
    private void closeLeastRecentlyUsed() {
        Iterator<DiskFile> candidates = openFiles.iterator();
        while (openFiles.size() > maxOpenFiles && candidates.hasNext()) {
            DiskFile candidate = candidates.next();
            if (candidate.refCount == 0 && !candidate.isDirty) {
                candidates.remove();
                candidate.closeQuietly();
            }
        }
    }

    private final class DiskFile implements LogFile {
        private String name;
        private @Nullable FileChannel channel;
        private int refCount;
        private volatile boolean isDirty;

        DiskFile(String name) {
            this.name = name;
        }

        private FileChannel acquire() throws IOException {
            lock.lock();
            try {
                FileChannel current = channel;
                if (current == null) {
                    current = FileChannel.open(
                            directory.resolve(name),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE);
                    channel = current;
                }
                refCount++;
                openFiles.remove(this);
                openFiles.add(this);
                closeLeastRecentlyUsed();
                return current;
            } finally {
                lock.unlock();
            }
        }

        private void release(FileChannel acquired) {
            lock.lock();
            try {
                if (acquired.isOpen()) {
                    refCount--;
                }
            } finally {
                lock.unlock();
            }
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public int read(ByteBuffer target, long offset) throws IOException {
            FileChannel file = acquire();
            try {
                int total = 0;
                int end = target.limit();
                while (target.position() < end) {
                    target.limit(Math.min(end, target.position() + SLICE_BYTES));
                    int count = file.read(target, offset + total);
                    if (count < 0) {
                        break;
                    }
                    total += count;
                }
                target.limit(end);
                return total;
            } finally {
                release(file);
            }
        }

        @Override
        public void write(ByteBuffer source, long offset) throws IOException {
            FileChannel file = acquire();
            try {
                isDirty = true;
                long position = offset;
                int end = source.limit();
                while (source.position() < end) {
                    source.limit(Math.min(end, source.position() + SLICE_BYTES));
                    position += file.write(source, position);
                }
            } finally {
                release(file);
            }
        }

        @Override
        public void force() throws IOException {
            FileChannel file = acquire();
            try {
                file.force(false);
                isDirty = false;
            } finally {
                release(file);
            }
        }

        @Override
        public long size() throws IOException {
            FileChannel file = acquire();
            try {
                return file.size();
            } finally {
                release(file);
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            FileChannel file = acquire();
            try {
                isDirty = true;
                file.truncate(size);
            } finally {
                release(file);
            }
        }

        @Override
        public void renameTo(String newName) throws IOException {
            lock.lock();
            try {
                Files.move(directory.resolve(name), directory.resolve(newName), StandardCopyOption.ATOMIC_MOVE);
                name = newName;
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void delete() throws IOException {
            lock.lock();
            try {
                closeChannel();
                Files.deleteIfExists(directory.resolve(name));
            } finally {
                lock.unlock();
            }
        }

        /** The caller must hold the lock. */
        private void closeChannel() {
            openFiles.remove(this);
            closeQuietly();
        }

        private void closeQuietly() {
            FileChannel toClose = channel;
            channel = null;
            refCount = 0;
            isDirty = false;
            if (toClose != null) {
                try {
                    toClose.close();
                } catch (IOException e) {
                    LOG.warn("cannot close journal file {}", name, e);
                }
            }
        }
    }
}
