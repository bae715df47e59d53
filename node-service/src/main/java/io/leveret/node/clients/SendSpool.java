package io.leveret.node.clients;

import io.leveret.node.broker.queue.core.DeliveryMemory;
import io.netty.buffer.ByteBuf;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spools frames that slow clients have not read yet to temporary files, one per buffer. The files are never fsynced or
 * recovered, and are open only during an operation, so a client does not tie up a file descriptor.
 *
 * <p>Thread-safe. Uses at most a quarter of the free disk space above the disk alarm limit.
 */
public final class SendSpool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SendSpool.class);
    private static final int DISK_SHARE_DIVISOR = 4;

    private final DeliveryMemory memory;
    private final Path directory;
    private final Executor worker;
    private final LongSupplier freeDiskBytes;
    private final AtomicLong lastFileNumber = new AtomicLong();
    private final AtomicLong spooledBytes = new AtomicLong();
    /** Copy buffer for file I/O. Used only by the worker thread. */
    private final byte[] chunk = new byte[64 << 10];

    /** Files to delete. Every operation drains this queue first, so no file leaks if the worker rejects a task. */
    private final Queue<Entry> pendingDeletes = new ConcurrentLinkedQueue<>();

    /** Guarded by this. */
    private boolean isClosed;

    /** Handle for one spool file. */
    static final class Entry {
        private final long number;
        private final int bytes;
        private volatile boolean isDeleted;

        private Entry(long number, int bytes) {
            this.number = number;
            this.bytes = bytes;
        }

        int bytes() {
            return bytes;
        }
    }

    @FunctionalInterface
    private interface Operation {
        void run() throws IOException;
    }

    /**
     * Creates a spool. The worker must run file operations in order. {@code memory} accounts for the frames that are
     * not in a file, and {@code freeDiskBytes} is the space above the disk alarm limit, which may be negative.
     */
    public SendSpool(DeliveryMemory memory, Path directory, Executor worker, LongSupplier freeDiskBytes) {
        this.memory = memory;
        this.directory = directory;
        this.worker = worker;
        this.freeDiskBytes = freeDiskBytes;
    }

    /** Deletes the files left over from a previous run. Blocks. */
    public void clear() throws IOException {
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
                for (Path path : files) {
                    Files.deleteIfExists(path);
                }
            }
        }
    }

    /** Deletes all files. Later operations fail. Blocks. */
    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        clear();
    }

    DeliveryMemory memory() {
        return memory;
    }

    boolean hasCapacity() {
        return spooledBytes.get() < freeDiskBytes.getAsLong() / DISK_SHARE_DIVISOR;
    }

    /** Allocates an entry, which the caller must eventually delete. */
    Entry newEntry(int entryBytes) {
        spooledBytes.addAndGet(entryBytes);
        return new Entry(lastFileNumber.incrementAndGet(), entryBytes);
    }

    /** Writes the frames to the entry's file. The caller must not use the buffer until the stage completes. */
    CompletionStage<Void> write(Entry entry, ByteBuf frames) {
        return submit(() -> {
            if (entry.isDeleted) {
                return;
            }
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(directory);
            }
            try (OutputStream file = new FileOutputStream(path(entry).toFile())) {
                while (frames.isReadable()) {
                    int length = Math.min(chunk.length, frames.readableBytes());
                    frames.readBytes(chunk, 0, length);
                    file.write(chunk, 0, length);
                }
            }
        });
    }

    /** Reads the entry's file into an empty buffer, which the caller must not use until the stage completes. */
    CompletionStage<Void> read(Entry entry, ByteBuf target) {
        return submit(() -> {
            try (InputStream file = new FileInputStream(path(entry).toFile())) {
                while (target.readableBytes() < entry.bytes()) {
                    int length = file.read(chunk);
                    if (length < 0) {
                        throw new EOFException(path(entry).toString());
                    }
                    target.writeBytes(chunk, 0, length);
                }
            }
        });
    }

    void delete(List<Entry> entries) {
        for (Entry entry : entries) {
            entry.isDeleted = true;
            pendingDeletes.add(entry);
        }
        submit(() -> {});
    }

    private synchronized void run(Operation operation) throws IOException {
        if (isClosed) {
            throw new IOException("the node is stopping");
        }
        for (Entry entry = pendingDeletes.poll(); entry != null; entry = pendingDeletes.poll()) {
            spooledBytes.addAndGet(-entry.bytes());
            try {
                Files.deleteIfExists(path(entry));
            } catch (IOException e) {
                LOG.warn("cannot delete the temporary file {}: {}", path(entry), e.toString());
            }
        }
        operation.run();
    }

    private Path path(Entry entry) {
        return directory.resolve(Long.toString(entry.number));
    }

    private CompletionStage<Void> submit(Operation operation) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        try {
            worker.execute(() -> {
                try {
                    run(operation);
                    result.complete(null);
                } catch (IOException e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(e);
        }
        return result;
    }
}
