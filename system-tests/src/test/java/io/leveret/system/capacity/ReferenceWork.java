package io.leveret.system.capacity;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * A fixed piece of work that tells how fast this machine is at present. One unit sends a new kilobyte through a pipe, and stores it
 * in a map under its checksum. After a change here, {@code cost.properties} needs new figures.
 */
final class ReferenceWork {
    private static final int UNITS_OF_RUN = 500;
    private static final int BYTES = 1_000;

    private final Map<Long, byte[]> stored = new TreeMap<>();
    private long nanos;
    private long units;

    /** Takes about a millisecond. */
    void run() throws IOException {
        long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        stored.clear();
        Pipe pipe = Pipe.open();
        try (Pipe.SinkChannel sink = pipe.sink();
                Pipe.SourceChannel source = pipe.source()) {
            for (int i = 0; i < UNITS_OF_RUN; i++) {
                sink.write(ByteBuffer.allocate(BYTES).putInt(0, i));
                byte[] received = new byte[BYTES];
                source.read(ByteBuffer.wrap(received));
                CRC32C crc = new CRC32C();
                crc.update(received);
                stored.put(crc.getValue(), received);
            }
        }
        units += stored.size();
        nanos += ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
    }

    /** The CPU time of a unit, over all runs. */
    double nanosPerUnit() {
        return (double) nanos / units;
    }
}
