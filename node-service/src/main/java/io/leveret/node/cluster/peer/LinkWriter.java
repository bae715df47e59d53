package io.leveret.node.cluster.peer;

import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.WriteBufferWaterMark;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Writes a link's frames to its current connection, and retains them for the next one until they are acknowledged.
 * {@link CreditQueues} decides their order. Owned by the link's executor. See {@link RetransmitBuffer} for its memory.
 */
final class LinkWriter {
    private static final long BODY_EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final SerialExecutor executor;
    private final ByteBufAllocator allocator;
    private final SharedBodies sharedBodies;
    private final BackfillPacer pacer;
    private final SendBufferSizer bufferSizer;
    private final BooleanSupplier isChunkingEnabled;
    private final RetransmitBuffer sentFrames = new RetransmitBuffer();
    private final CRC32C crc = new CRC32C();

    private @Nullable Channel channel;
    private int bufferBytes = SendBufferSizer.SMALL_BYTES;
    private boolean usesChunks;
    private boolean isFlushScheduled;
    private boolean isBodyExpiryScheduled;
    private boolean hasWritten;
    private boolean isClosed;

    LinkWriter(
            SerialExecutor executor,
            ByteBufAllocator allocator,
            SharedBodies sharedBodies,
            BackfillPacer pacer,
            SendBufferSizer bufferSizer,
            BooleanSupplier isChunkingEnabled) {
        this.executor = executor;
        this.allocator = allocator;
        this.sharedBodies = sharedBodies;
        this.pacer = pacer;
        this.bufferSizer = bufferSizer;
        this.isChunkingEnabled = isChunkingEnabled;
    }

    /** Sets the current connection, or null while the link is interrupted. */
    void setChannel(@Nullable Channel newChannel) {
        channel = newChannel;
        resizeBuffers(bufferBytes);
    }

    private void resizeBuffers(int bytes) {
        bufferBytes = bytes;
        if (channel != null) {
            channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(bytes / 2, bytes));
            EventLoops.limitUnsentBytes(channel, bytes);
        }
    }

    /** Flushes the connection if its buffer is full, and returns whether it can take more. */
    boolean ensureCapacity() {
        if (channel != null && !channel.isWritable()) {
            channel.flush();
        }
        return channel != null && channel.isWritable();
    }

    /** Whether frames of this traffic class must wait for an ack. */
    boolean isThrottled(TrafficClass trafficClass) {
        return isPaced(trafficClass) && pacer.isFull();
    }

    /** Peers without the chunked_frames feature flag ignore requests for an ack. */
    private boolean isPaced(TrafficClass trafficClass) {
        return usesChunks && trafficClass == TrafficClass.BACKFILL;
    }

    /** Whether the segment must be sent as a {@link ChunkedTransfer}. */
    boolean needsChunks(Segment segment) {
        byte[] body = segment.body();
        boolean isLarge = body == null
                ? segment.payloadBytes() > ChunkedTransfer.MAX_UNCHUNKED_BYTES
                : body.length > ChunkedTransfer.MAX_UNCHUNKED_BYTES && !sharedBodies.isCachedByPeer(body);
        return isLarge && usesChunks;
    }

    /** Reads the feature flag. Another thread sets it, but it must not change while a segment is being scheduled. */
    void refreshChunking() {
        usesChunks = usesChunks || isChunkingEnabled.getAsBoolean();
    }

    /** Writes a whole segment. Returns the size of its shared body if that had to be sent, and otherwise 0. */
    int writeSegment(Segment segment) {
        return writeSegment(segment, this::writeBody);
    }

    private int writeSegment(Segment segment, SharedBodies.FrameWriter bodyWriter) {
        byte[] body = segment.body();
        int bodyBytes = body == null ? 0 : sharedBodies.select(body, bodyWriter);
        writeData(segment.trafficClass(), segment.bytes());
        if (body != null && !isBodyExpiryScheduled) {
            isBodyExpiryScheduled = true;
            expireBodies();
        }
        return bodyBytes;
    }

    void writeChunk(ChunkedTransfer transfer) {
        int remainingBytes = transfer.remainingBytes();
        ByteBuf chunk = transfer.nextChunk();
        write(sentFrames.retain(PeerFrame.chunkHeader(allocator, crc, remainingBytes, chunk)));
        writeData(transfer.segment().trafficClass(), chunk);
    }

    private void writeData(TrafficClass trafficClass, ByteBuf data) {
        write(sentFrames.retain(data));
        if (isPaced(trafficClass)) {
            pacer.onWritten(sentFrames.endOffset(), data.readableBytes());
            requestAck();
        }
    }

    private void requestAck() {
        writeControl(PeerFrame.PING, ByteBuffer.wrap(new byte[] {PeerFrame.ACK_REQUEST}));
    }

    /** Ends a transfer after its last chunk. Returns the size of its shared body, or 0. */
    int finishTransfer(Segment segment) {
        if (segment.body() != null) {
            // The body enters both caches only now, so that other bodies can be selected between its chunks.
            return writeSegment(segment, headerAndBody -> writeReliable(PeerFrame.CHUNKED_BODY, headerAndBody[0]));
        }
        writeReliable(
                PeerFrame.CHUNKED_FRAME,
                segment.bytes().nioBuffer(PeerFrame.HEADER_BYTES, PeerFrame.CLASS_AND_SERVICE_BYTES));
        segment.bytes().release();
        return 0;
    }

    private void writeBody(ByteBuffer... payload) {
        writeReliable(PeerFrame.BODY, payload);
    }

    private void expireBodies() {
        isBodyExpiryScheduled = !isClosed && sharedBodies.expire(this::writeBody);
        if (isBodyExpiryScheduled) {
            executor.schedule(this::expireBodies, BODY_EXPIRY_NANOS);
        }
    }

    /** Writes a control frame that is lost if the connection breaks. */
    void writeControl(int type, ByteBuffer... payload) {
        write(controlFrame(type, payload));
    }

    /** Writes a control frame that is resent if the connection breaks. See {@link PeerFrame#isReliable}. */
    void writeReliable(int type, ByteBuffer... payload) {
        write(sentFrames.retain(controlFrame(type, payload)));
    }

    private ByteBuf controlFrame(int type, ByteBuffer... payload) {
        ByteBuf out = allocator.buffer(PeerFrame.sizeOf(payload));
        PeerFrame.append(out, crc, PeerFrame.CONTROL, type, payload);
        return out;
    }

    /** Writes to the current connection, or drops the bytes if there is none. */
    private void write(ByteBuf bytes) {
        if (channel == null) {
            bytes.release();
            return;
        }
        channel.write(bytes, channel.voidPromise());
        hasWritten = true;
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            executor.atEndOfBatch(this::flush);
        }
    }

    void flush() {
        isFlushScheduled = false;
        if (channel != null) {
            channel.flush();
        }
    }

    /** Whether anything was written since the last {@link #resetActivity}. */
    boolean hasWritten() {
        return hasWritten;
    }

    void resetActivity() {
        hasWritten = false;
    }

    /** Releases the frames before the offset. Returns false if it is out of range. */
    boolean acknowledge(long offset) {
        if (!sentFrames.acknowledge(offset)) {
            return false;
        }
        pacer.onAcknowledged(offset);
        int bytes = bufferSizer.onAcknowledged(offset);
        if (bytes != bufferBytes) {
            resizeBuffers(bytes);
        }
        return true;
    }

    void resend() {
        sentFrames.resend(this::write);
        if (pacer.isFull()) {
            requestAck();
        }
    }

    /** Thread-safe. */
    long unacknowledgedBytes() {
        return sentFrames.unacknowledgedBytes();
    }

    void close() {
        isClosed = true;
        channel = null;
        sentFrames.clear();
    }
}
