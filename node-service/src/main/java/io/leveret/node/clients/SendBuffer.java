package io.leveret.node.clients;

import io.leveret.node.runtime.DirectMemory;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Sends the frames of one connection. Used on the connection's event loop.
 *
 * <p>Frames are encoded into buffers. These go to the socket at the end of the batch, so that all frames of a
 * batch need one system call. A large body is encoded piece by piece, as the socket accepts it; later frames wait
 * behind it.
 *
 * <p>Bound: {@link #isWritable} turns false when the buffer, or the bytes that the socket has not accepted, pass a
 * high-water mark; queues then deliver no more. Answers to the client's own requests are sent all the same, and {@link
 * UnreadWatch} stops the requests. While {@link DirectMemory} is scarce, the mark is much lower: thousands of clients
 * that do not read must leave memory for the others.
 */
public final class SendBuffer implements UnreadWatch.Sending {
    /** Large enough for one system call to be cheap per message, small enough to stay in the cache. */
    private static final int BUFFER_BYTES_MAX = 256 << 10;

    private static final int BUFFER_BYTES_MIN = 4 << 10;
    /** The largest buffer while memory is scarce. */
    private static final int BUFFER_BYTES_SCARCE = 16 << 10;

    private static final WriteBufferWaterMark USUAL_MARKS = new WriteBufferWaterMark(128 << 10, 512 << 10);
    private static final WriteBufferWaterMark SCARCE_MARKS =
            new WriteBufferWaterMark(BUFFER_BYTES_SCARCE / 2, BUFFER_BYTES_SCARCE);
    /** A body of this size or more is encoded as the socket accepts it. */
    public static final int LARGE_BODY_BYTES = 512 << 10;
    /** A fast socket must not occupy the event loop for longer. */
    private static final int PUMPS_PER_TURN_MAX = 8;

    private final Channel socket;
    private final SerialExecutor executor;
    private final Runnable whenWritable;
    private final Runnable giveUp;
    private final UnreadWatch unread;
    private final ReadingGate reading;
    private final Runnable flush = this::flush;
    /** A large body that is being sent, then the frames that wait behind it. */
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

    @Nullable
    private ByteBuf buffer;

    private int bufferBytesMax = BUFFER_BYTES_MAX;
    private int nextCapacity = BUFFER_BYTES_MIN;
    private int unflushed;
    private boolean isFlushPlanned;
    private boolean isEnding;
    private volatile boolean isFull;
    private volatile boolean isWaiting;
    private long waitingBytes;
    private long sentBytes;

    /** Encodes a large body. */
    public interface BodyEncoder {
        /** Writes one piece, which begins at this offset of the body. @return where the next begins */
        int write(ByteBuf into, int at);
    }

    /** Encoded frames, or the rest of a body that is not encoded yet. */
    private sealed interface Waiting permits Encoded, LargeBody {}

    private record Encoded(ByteBuf bytes) implements Waiting {}

    private static final class LargeBody implements Waiting {
        private final int bytes;
        private final BodyEncoder encoder;
        private int counted;
        private int at;

        LargeBody(int bytes, BodyEncoder encoder, int counted) {
            this.bytes = bytes;
            this.encoder = encoder;
            this.counted = counted;
        }
    }

    /**
     * @param reading is stopped while the client leaves too much unread
     * @param whenWritable runs on the loop when queues may deliver more after {@link #isWritable} was false
     * @param giveUp runs on the loop when the client has read nothing for too long
     */
    public SendBuffer(
            Channel socket, SerialExecutor executor, ReadingGate reading, Runnable whenWritable, Runnable giveUp) {
        this.socket = socket;
        this.executor = executor;
        this.whenWritable = whenWritable;
        this.giveUp = giveUp;
        this.reading = reading;
        socket.config().setWriteBufferWaterMark(USUAL_MARKS);
        this.unread = new UnreadWatch(this, executor, reading, giveUp);
    }

    /** Whether the client has left so much unread that its commands must wait. */
    public boolean isUnread() {
        return unread.isMuch();
    }

    /** Whether queues may deliver more. Any thread; the answer may be outdated at once. */
    boolean isWritable() {
        return !isFull && !isWaiting && socket.isWritable();
    }

    /** Sends a large body as the socket accepts it. {@link #written} must follow. */
    public void stream(int bodyBytes, BodyEncoder encoder) {
        cut();
        // The first large body is being sent already, so only the bodies behind it count as unread.
        LargeBody large = new LargeBody(bodyBytes, encoder, waiting.isEmpty() ? 0 : bodyBytes);
        waitingBytes += large.counted;
        waiting.add(large);
        isWaiting = true;
        unread.look();
    }

    /** Sends the buffer, then closes the socket. Frames that wait behind a large body are dropped. */
    public void flushAndClose() {
        dropWaiting();
        cut();
        socket.writeAndFlush(socket.alloc().buffer(0)).addListener(ChannelFutureListener.CLOSE);
    }

    /** Sends everything, then the end of the stream. The socket can still be read. */
    public void shutDownWhenSent() {
        isEnding = true;
        written();
    }

    private void shutDown() {
        isEnding = false;
        SslHandler tls = socket.pipeline().get(SslHandler.class);
        ChannelFuture sent = tls == null ? socket.writeAndFlush(Unpooled.EMPTY_BUFFER) : tls.closeOutbound();
        sent.addListener(done -> ((DuplexChannel) socket).shutdownOutput());
    }

    /** Drops everything: the socket is closed. */
    public void discard() {
        isEnding = false;
        unread.stop();
        dropWaiting();
        if (buffer != null) {
            buffer.release();
            buffer = null;
        }
    }

    private void dropWaiting() {
        for (Waiting each : waiting) {
            if (each instanceof Encoded encoded) {
                encoded.bytes().release();
            }
        }
        waiting.clear();
        waitingBytes = 0;
        isWaiting = false;
    }

    long sentBytes() {
        return sentBytes;
    }

    /** What was sent, without what waits in the socket's queue. The first buffer there can be sent in part. */
    @Override
    public long takenBytes() {
        var pending = socket.unsafe().outboundBuffer();
        return pending == null ? sentBytes : sentBytes - pending.totalPendingWriteBytes() + pending.currentProgress();
    }

    @Override
    public long pendingBytes() {
        var pending = socket.unsafe().outboundBuffer();
        return unflushed + waitingBytes + (pending == null ? 0 : pending.totalPendingWriteBytes());
    }

    /** As {@link #open()}, for about so many bytes. */
    public ByteBuf open(int bytes) {
        ByteBuf current = buffer;
        if (current != null && current.writableBytes() < bytes) {
            cut(); // a buffer that grows is copied
        }
        return open();
    }

    /** The buffer for the next frame. {@link #written} must follow. */
    public ByteBuf open() {
        ByteBuf current = buffer;
        if (current == null) {
            current = allocate(nextCapacity);
            buffer = current;
        }
        return current;
    }

    /** Without memory for it, this client is disconnected, and the others go on. */
    private ByteBuf allocate(int bytes) {
        try {
            return socket.alloc().directBuffer(bytes);
        } catch (OutOfMemoryError e) {
            if (!DirectMemory.isExhausted(e)) {
                throw e;
            }
            executor.execute(giveUp);
            return socket.alloc().heapBuffer(bytes);
        }
    }

    private void adaptToMemory() {
        boolean isScarce = DirectMemory.isScarce();
        if (isScarce == (bufferBytesMax == BUFFER_BYTES_MAX)) {
            bufferBytesMax = isScarce ? BUFFER_BYTES_SCARCE : BUFFER_BYTES_MAX;
            nextCapacity = Math.min(nextCapacity, bufferBytesMax);
            socket.config().setWriteBufferWaterMark(isScarce ? SCARCE_MARKS : USUAL_MARKS);
        }
    }

    public void written() {
        if (buffer != null && buffer.readableBytes() >= bufferBytesMax) {
            cut();
        }
        if (!isFlushPlanned) {
            isFlushPlanned = true;
            executor.atEndOfBatch(flush);
        }
    }

    /** Hands the buffer to the socket, without a system call yet. */
    private void cut() {
        ByteBuf full = buffer;
        if (full == null) {
            return;
        }
        buffer = null;
        int bytes = full.readableBytes();
        // The next batch is probably like this one.
        nextCapacity =
                Math.max(BUFFER_BYTES_MIN, Math.min(bufferBytesMax, Integer.highestOneBit(unflushed + bytes) * 2));
        if (waiting.isEmpty()) {
            write(full);
        } else {
            waitingBytes += bytes;
            waiting.add(new Encoded(full));
        }
        unread.look();
    }

    private void write(ByteBuf frames) {
        int bytes = frames.readableBytes();
        sentBytes += bytes;
        unflushed += bytes;
        isFull = unflushed >= bufferBytesMax;
        socket.write(frames, socket.voidPromise());
    }

    /** Writes waiting frames until the socket is full. */
    private void pump() {
        while (!waiting.isEmpty() && socket.isWritable()) {
            Waiting first = waiting.element();
            if (first instanceof LargeBody large) {
                waitingBytes -= large.counted;
                large.counted = 0;
                write(nextFrames(large));
                if (large.at == large.bytes) {
                    waiting.remove();
                }
            } else if (waiting.remove() instanceof Encoded encoded) {
                waitingBytes -= encoded.bytes().readableBytes();
                write(encoded.bytes());
            }
        }
        isWaiting = !waiting.isEmpty();
    }

    private ByteBuf nextFrames(LargeBody large) {
        ByteBuf frames = allocate(bufferBytesMax);
        while (large.at < large.bytes && frames.readableBytes() < bufferBytesMax / 2) {
            large.at = large.encoder.write(frames, large.at);
        }
        return frames;
    }

    /** The socket accepts more bytes again. @return whether queues may deliver more */
    public boolean takeMore() {
        if (!waiting.isEmpty()) {
            flush();
        }
        unread.look();
        return isWritable();
    }

    private void flush() {
        isFlushPlanned = false;
        reading.endPause();
        adaptToMemory();
        boolean wasFull = isFull;
        boolean wasWaiting = isWaiting;
        cut();
        pump();
        unflushed = 0;
        isFull = false;
        socket.flush();
        for (int turns = 0; isWaiting && socket.isWritable(); turns++) {
            if (turns == PUMPS_PER_TURN_MAX) {
                executor.execute(flush);
                break;
            }
            pump();
            unflushed = 0;
            socket.flush();
        }
        isFull = false;
        if ((wasFull || wasWaiting) && isWritable()) {
            // Runs as a task of its own, so that one fast consumer does not occupy the event loop.
            executor.execute(whenWritable);
        }
        unread.flushed();
        if (isEnding && !isWaiting) {
            shutDown();
        }
    }
}
