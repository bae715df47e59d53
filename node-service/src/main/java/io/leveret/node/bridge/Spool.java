package io.leveret.node.bridge;

import io.leveret.model.Causes;
import io.leveret.node.amqp.client.Delivery;
import io.leveret.node.broker.message.Message;
import java.io.DataInputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores remote deliveries that do not fit into memory, in one temporary file each. The files are never fsynced or
 * recovered, because the sources still have the messages. Thread-safe. Uses at most a tenth of the free disk space.
 */
final class Spool {
    private static final Logger LOG = LoggerFactory.getLogger(Spool.class);
    private static final int DISK_SHARE_DIVISOR = 10;
    private static final int BLOCK_BYTES = 4 << 10;

    private final Path dataDir;
    private final Path dir;
    /** Guarded by this. */
    private long reservedBytes;

    Spool(Path dataDir) {
        this.dataDir = dataDir;
        this.dir = dataDir.resolve("spool");
    }

    /** Deletes the files that an earlier process left behind. */
    void clear() {
        if (Files.isDirectory(dir)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(dir)) {
                files.forEach(Spool::delete);
            } catch (IOException e) {
                LOG.warn("cannot list the temporary files in {}: {}", dir, Causes.describe(e));
            }
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("cannot delete the temporary file {}: {}", file, Causes.describe(e));
        }
    }

    /** Creates an entry for a delivery, or returns null if the spool is full. */
    @Nullable
    Entry open(Delivery delivery, int propertyBytes) throws IOException {
        long bytes = (long) BLOCK_BYTES + propertyBytes + delivery.bodyBytes();
        if (!tryReserve(bytes, dataDir.toFile().getUsableSpace())) {
            return null;
        }
        try {
            return new Entry(
                    delivery, propertyBytes, bytes, Files.createTempFile(Files.createDirectories(dir), "", ""));
        } catch (IOException e) {
            release(bytes);
            throw e;
        }
    }

    private synchronized boolean tryReserve(long bytes, long usableBytes) {
        boolean fits = reservedBytes + bytes <= (reservedBytes + usableBytes) / DISK_SHARE_DIVISOR;
        reservedBytes += fits ? bytes : 0;
        return fits;
    }

    private synchronized void release(long bytes) {
        reservedBytes -= bytes;
    }

    /** The spooled properties and body of one delivery. Not thread-safe. */
    final class Entry {
        final Delivery delivery;
        final int propertyBytes;
        private final long bytes;
        private final Path file;

        private Entry(Delivery delivery, int propertyBytes, long bytes, Path file) {
            this.delivery = delivery;
            this.propertyBytes = propertyBytes;
            this.bytes = bytes;
            this.file = file;
        }

        void append(byte[] chunk, int offset, int length) throws IOException {
            try (OutputStream out = new FileOutputStream(file.toFile(), true)) {
                out.write(chunk, offset, length);
            }
        }

        Message read() throws IOException {
            byte[] properties = new byte[propertyBytes];
            byte[] body = new byte[delivery.bodyBytes()];
            // Use a stream, because a FileChannel would cache a direct buffer of the body's size for this thread.
            try (DataInputStream in = new DataInputStream(new FileInputStream(file.toFile()))) {
                in.readFully(properties);
                in.readFully(body);
            }
            return delivery.toMessage(properties, body);
        }

        /** Deletes the file and releases its space. Must be called only once. */
        void delete() {
            Spool.delete(file);
            release(bytes);
        }
    }
}
