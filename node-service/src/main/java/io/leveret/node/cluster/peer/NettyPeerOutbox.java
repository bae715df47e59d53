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
    private static final TrafficClass[] CLASSES = TrafficClass.values();
    private static final int SEGMENT_BYTES_MIN = 2 << 10;
    /** Large enough to save system calls, small enough to keep the credit exact. */
    private static final int SEGMENT_BYTES_MAX = 64 << 10;
    /** When more bytes than this are collected, they are passed to the link before the batch ends. */
    private static final int COLLECTED_BYTES_MAX = 256 << 10;

    private final PeerLink link;
    private final SerialExecutor caller;
    private final ByteBufAllocator allocator;
    private final CreditQueues credit;
    private final Consumer<List<Segment>> taker;
    private final CRC32C crc = new CRC32C();
    private final @Nullable ByteBuf[] open = new ByteBuf[TrafficClass.COUNT];
    private final int[] openPayload = new int[TrafficClass.COUNT];
    private final byte[] @Nullable [] openBody = new byte[TrafficClass.COUNT][];
    private List<Segment> filled = new ArrayList<>();
    private int collectedBytes;
    private boolean isEndAnnounced;

    /** @param taker takes the segments of a batch, on the executor of the link */
    NettyPeerOutbox(
            PeerLink link,
            SerialExecutor caller,
            ByteBufAllocator allocator,
            CreditQueues credit,
            Consumer<List<Segment>> taker) {
        this.credit = credit;
        this.link = link;
        this.caller = caller;
        this.allocator = allocator;
        this.taker = taker;
    }

    @Override
    public void send(TrafficClass trafficClass, PeerServiceId service, ByteBuffer... parts) {
        append(trafficClass, service, null, parts);
    }

    @Override
    public void sendShared(TrafficClass trafficClass, PeerServiceId service, byte[] body, ByteBuffer... parts) {
        append(trafficClass, service, body, parts);
    }

    private void append(TrafficClass trafficClass, PeerServiceId service, byte @Nullable [] body, ByteBuffer... parts) {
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
        boolean isOtherBody = body != null && openBody[index] != null && openBody[index] != body;
        if (segment == null || segment.writableBytes() < size || isOtherBody) {
            fill(trafficClass);
            // Each segment is larger than those before it, because one that grows would be copied.
            // The next body ends a segment early, so a large one would stay mostly empty.
            int growth = body == null ? 4 * collectedBytes : 0;
            segment = allocator.buffer(Math.max(size, Math.min(SEGMENT_BYTES_MAX, SEGMENT_BYTES_MIN + growth)));
            open[index] = segment;
        }
        PeerFrame.append(segment, crc, body == null ? index : index | PeerFrame.HAS_BODY, service.number(), parts);
        if (body != null) {
            openBody[index] = body;
        }
        credit.charge(trafficClass, payload);
        openPayload[index] += payload;
        collectedBytes += size;
        if (collectedBytes > COLLECTED_BYTES_MAX) {
            handOver();
        } else if (!isEndAnnounced) {
            isEndAnnounced = true;
            caller.atEndOfBatch(this::endOfBatch);
        }
    }

    private void fill(TrafficClass trafficClass) {
        int index = trafficClass.ordinal();
        ByteBuf segment = open[index];
        if (segment != null) {
            filled.add(new Segment(trafficClass, segment, openPayload[index], openBody[index]));
            openBody[index] = null;
            open[index] = null;
            openPayload[index] = 0;
        }
    }

    private void endOfBatch() {
        isEndAnnounced = false;
        handOver();
    }

    private void handOver() {
        for (TrafficClass each : CLASSES) {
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
