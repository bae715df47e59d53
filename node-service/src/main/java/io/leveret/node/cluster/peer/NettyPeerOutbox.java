package io.leveret.node.cluster.peer;

import io.leveret.node.runtime.SerialExecutor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Collects the frames of one executor in segments, each for one class, and passes them to the link in one task at the
 * end of the batch, or earlier when they are many.
 */
final class NettyPeerOutbox implements PeerOutbox {
    private static final PeerClass[] CLASSES = PeerClass.values();
    private static final int SEGMENT_BYTES_MIN = 2 << 10;
    /** Large enough to save system calls, small enough to keep the credit exact. */
    private static final int SEGMENT_BYTES_MAX = 64 << 10;
    /** When more bytes than this are collected, they are passed to the link before the batch ends. */
    private static final int COLLECTED_BYTES_MAX = 256 << 10;

    /** Some frames of one class in one buffer. */
    record Segment(PeerClass trafficClass, ByteBuf bytes, int payloadBytes) {}

    private final PeerLink link;
    private final SerialExecutor caller;
    private final ByteBufAllocator allocator;
    private final Consumer<List<Segment>> taker;
    private final CRC32C crc = new CRC32C();
    private final @Nullable ByteBuf[] open = new ByteBuf[PeerClass.COUNT];
    private final int[] openPayload = new int[PeerClass.COUNT];
    private List<Segment> filled = new ArrayList<>();
    private int collectedBytes;
    private boolean isEndAnnounced;

    /** @param taker takes the segments of a batch, on the executor of the link */
    NettyPeerOutbox(PeerLink link, SerialExecutor caller, ByteBufAllocator allocator, Consumer<List<Segment>> taker) {
        this.link = link;
        this.caller = caller;
        this.allocator = allocator;
        this.taker = taker;
    }

    @Override
    public void send(PeerClass trafficClass, PeerServiceId service, ByteBuffer... parts) {
        caller.assertInside();
        int size = PeerFrame.sizeOf(parts);
        int payload = size - PeerFrame.HEADER_BYTES - PeerFrame.ADDRESS_BYTES;
        if (payload > PeerTransport.PAYLOAD_BYTES_MAX) {
            throw new IllegalArgumentException("a frame of " + payload + " bytes");
        }
        if (!link.isOpen()) {
            return;
        }
        int index = trafficClass.ordinal();
        ByteBuf segment = open[index];
        if (segment == null || segment.writableBytes() < size) {
            fill(trafficClass);
            // Each segment is larger than those before it, because one that grows would be copied.
            segment = allocator.buffer(
                    Math.max(size, Math.min(SEGMENT_BYTES_MAX, SEGMENT_BYTES_MIN + 4 * collectedBytes)));
            open[index] = segment;
        }
        PeerFrame.append(segment, crc, index, service.number(), parts);
        openPayload[index] += payload;
        collectedBytes += size;
        if (collectedBytes > COLLECTED_BYTES_MAX) {
            handOver();
        } else if (!isEndAnnounced) {
            isEndAnnounced = true;
            caller.atEndOfBatch(this::endOfBatch);
        }
    }

    private void fill(PeerClass trafficClass) {
        int index = trafficClass.ordinal();
        ByteBuf segment = open[index];
        if (segment != null) {
            filled.add(new Segment(trafficClass, segment, openPayload[index]));
            open[index] = null;
            openPayload[index] = 0;
        }
    }

    private void endOfBatch() {
        isEndAnnounced = false;
        handOver();
    }

    private void handOver() {
        for (PeerClass each : CLASSES) {
            fill(each);
        }
        collectedBytes = 0;
        if (filled.isEmpty()) {
            return;
        }
        List<Segment> batch = filled;
        filled = new ArrayList<>();
        link.executor().run(() -> taker.accept(batch));
    }
}
