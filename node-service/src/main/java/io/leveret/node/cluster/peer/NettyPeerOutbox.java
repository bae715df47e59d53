package io.leveret.node.cluster.peer;

import io.leveret.node.runtime.SerialExecutor;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Batches one executor's frames into segments per traffic class, and hands them to the link in a single task at the end
 * of the event loop's batch, or earlier if many bytes accumulate.
 */
final class NettyPeerOutbox implements PeerOutbox {
    private static final TrafficClass[] CLASSES = TrafficClass.values();
    private static final int MIN_SEGMENT_BYTES = 2 << 10;
    /** Maximum size of a buffer of frames: large enough to save system calls, small enough for flow control. */
    private static final int MAX_SEGMENT_BYTES = 64 << 10;
    /** Beyond this many buffered bytes, frames are passed to the link without waiting for the event loop's batch. */
    private static final int MAX_BUFFERED_BYTES = 256 << 10;

    private final PeerLink link;
    private final SerialExecutor caller;
    private final ByteBufAllocator allocator;
    private final CreditQueues creditQueues;
    private final Consumer<List<Segment>> segmentSink;
    private final CRC32C crc = new CRC32C();
    private final @Nullable Segment[] openSegments = new Segment[TrafficClass.COUNT];
    private List<Segment> sealedSegments = new ArrayList<>();
    private int bufferedBytes;
    private boolean isFlushScheduled;

    /** @param segmentSink receives the segments of a batch, on the link's executor */
    NettyPeerOutbox(
            PeerLink link,
            SerialExecutor caller,
            ByteBufAllocator allocator,
            CreditQueues creditQueues,
            Consumer<List<Segment>> segmentSink) {
        this.creditQueues = creditQueues;
        this.link = link;
        this.caller = caller;
        this.allocator = allocator;
        this.segmentSink = segmentSink;
    }

    @Override
    public void send(TrafficClass trafficClass, PeerServiceId service, ByteBuffer... buffers) {
        append(service.defaultStream(), trafficClass, service, null, buffers);
    }

    @Override
    public void sendShared(TrafficClass trafficClass, PeerServiceId service, byte[] body, ByteBuffer... buffers) {
        append(service.defaultStream(), trafficClass, service, body, buffers);
    }

    @Override
    public PeerOutbox forStream(long stream) {
        return new PeerOutbox() {
            @Override
            public void send(TrafficClass trafficClass, PeerServiceId service, ByteBuffer... buffers) {
                append(stream, trafficClass, service, null, buffers);
            }

            @Override
            public void sendShared(
                    TrafficClass trafficClass, PeerServiceId service, byte[] body, ByteBuffer... buffers) {
                append(stream, trafficClass, service, body, buffers);
            }
        };
    }

    private void append(
            long stream,
            TrafficClass trafficClass,
            PeerServiceId service,
            byte @Nullable [] body,
            ByteBuffer... buffers) {
        caller.assertInExecutor();
        int size = PeerFrame.sizeOf(buffers);
        int payloadBytes = size - PeerFrame.HEADER_BYTES - PeerFrame.CLASS_AND_SERVICE_BYTES;
        if (payloadBytes > PeerTransport.MAX_PAYLOAD_BYTES) {
            throw new IllegalArgumentException("a frame of " + payloadBytes + " bytes");
        }
        if (!link.isOpen()) {
            return;
        }
        int index = trafficClass.ordinal();
        Segment segment = openSegments[index];
        boolean isDifferentBody = body != null && segment != null && segment.body() != null && segment.body() != body;
        if (segment == null || segment.bytes().writableBytes() < size || isDifferentBody) {
            sealSegment(trafficClass);
            // Allocate progressively larger segments, because growing one would copy it. Segments with a shared body
            // stay small, because the next body ends them early.
            int growth = body == null ? 4 * bufferedBytes : 0;
            int capacity = Math.max(size, Math.min(MAX_SEGMENT_BYTES, MIN_SEGMENT_BYTES + growth));
            segment = new Segment(trafficClass, allocator.buffer(capacity));
            openSegments[index] = segment;
        }
        PeerFrame.append(
                segment.bytes(), crc, body == null ? index : index | PeerFrame.HAS_BODY, service.number(), buffers);
        segment.recordFrames(stream, payloadBytes, body);
        creditQueues.charge(trafficClass, payloadBytes);
        bufferedBytes += size;
        if (bufferedBytes > MAX_BUFFERED_BYTES) {
            flushToLink();
        } else if (!isFlushScheduled) {
            isFlushScheduled = true;
            caller.atEndOfBatch(this::onEndOfBatch);
        }
    }

    private void sealSegment(TrafficClass trafficClass) {
        int index = trafficClass.ordinal();
        Segment segment = openSegments[index];
        if (segment != null) {
            sealedSegments.add(segment);
            openSegments[index] = null;
        }
    }

    private void onEndOfBatch() {
        isFlushScheduled = false;
        flushToLink();
    }

    private void flushToLink() {
        for (TrafficClass trafficClass : CLASSES) {
            sealSegment(trafficClass);
        }
        bufferedBytes = 0;
        if (sealedSegments.isEmpty()) {
            return;
        }
        List<Segment> batch = sealedSegments;
        sealedSegments = new ArrayList<>();
        link.executor().run(() -> segmentSink.accept(batch));
    }
}
