package io.leveret.node.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and fsyncs a few bytes every second, so that a {@link DiskStallDetector} detects a stall even when no queue is
 * writing. The Raft log may still need the disk, and Ratis does not expose how long its fsyncs take.
 */
public final class DiskProbe implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final FileChannel file;
    private final String name;
    private final DiskStallDetector detector;
    private final Worker worker;
    private long writeCount;

    private DiskProbe(Path path, DiskStallDetector detector, FaultHandler faultHandler) throws IOException {
        this.file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        this.name = path.toString();
        this.detector = detector;
        this.worker = Worker.start("disk-probe", this::write, faultHandler);
    }

    public static DiskProbe start(Path path, DiskStallDetector detector, FaultHandler faultHandler) throws IOException {
        return new DiskProbe(path, detector, faultHandler);
    }

    private long write() {
        DiskStallDetector.Operation operation = detector.startOperation("fsync", name);
        try {
            writeCount++;
            file.write(ByteBuffer.allocate(Long.BYTES).putLong(0, writeCount), 0);
            file.force(false);
        } catch (IOException e) {
            // An error is not a stall. The components that use the disk report their own errors.
            LOG.debug("cannot write to {}", name, e);
        } finally {
            operation.end();
        }
        return INTERVAL_NANOS;
    }

    @Override
    public void close() throws IOException {
        worker.close();
        file.close();
    }
}
