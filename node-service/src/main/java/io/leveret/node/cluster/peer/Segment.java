package io.leveret.node.cluster.peer;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A buffer of frames of one traffic class. Frames flagged {@link PeerFrame#HAS_BODY} share one body. Filled by an
 * outbox, and then owned by the link's executor.
 */
final class Segment {
    /** The stream of frames that keep their order relative to all other frames of their traffic class. */
    static final long ALL_STREAMS = Long.MIN_VALUE;

    /** Consecutive frames of one stream. */
    private static final class Run {
        final long stream;
        int endOffset;
        int payloadBytes;
        boolean hasBody;

        Run(long stream) {
            this.stream = stream;
        }
    }

    private final TrafficClass trafficClass;
    private final ByteBuf bytes;
    private final List<Run> runs = new ArrayList<>(1);
    private int payloadBytes;
    private byte @Nullable [] body;

    Segment(TrafficClass trafficClass, ByteBuf bytes) {
        this.trafficClass = trafficClass;
        this.bytes = bytes;
    }

    /** Records the frames that were appended to the buffer since the last call. */
    void recordFrames(long stream, int framePayloadBytes, byte @Nullable [] sharedBody) {
        if (runs.isEmpty() || runs.get(runs.size() - 1).stream != stream) {
            runs.add(new Run(stream));
        }
        Run run = runs.get(runs.size() - 1);
        run.endOffset = bytes.writerIndex();
        run.payloadBytes += framePayloadBytes;
        payloadBytes += framePayloadBytes;
        if (sharedBody != null) {
            run.hasBody = true;
            body = sharedBody;
        }
    }

    TrafficClass trafficClass() {
        return trafficClass;
    }

    ByteBuf bytes() {
        return bytes;
    }

    int payloadBytes() {
        return payloadBytes;
    }

    byte @Nullable [] body() {
        return body;
    }

    /** Returns the size of the payloads and the shared body. */
    long totalBytes() {
        return (long) payloadBytes + (body == null ? 0 : body.length);
    }

    boolean hasSingleStream() {
        return runs.size() == 1;
    }

    long firstStream() {
        return runs.get(0).stream;
    }

    /**
     * Returns the frames in order, as segments of one stream each, and releases this segment. They are copies, so that
     * a small frame that must wait does not retain the whole buffer.
     */
    List<Segment> splitByStream() {
        List<Segment> segments = new ArrayList<>(runs.size());
        int offset = 0;
        for (Run run : runs) {
            Segment segment = new Segment(trafficClass, bytes.copy(offset, run.endOffset - offset));
            segment.recordFrames(run.stream, run.payloadBytes, run.hasBody ? body : null);
            segments.add(segment);
            offset = run.endOffset;
        }
        bytes.release();
        return segments;
    }
}
