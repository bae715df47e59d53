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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the frames of one connection. Used on the connection's event loop.
 *
 * <p>Frames are encoded into buffers. These go to the socket at the end of the batch, so that all frames of a
 * batch need one system call. A large body is encoded piece by piece, as the socket accepts it. What the socket cannot
 * accept waits in the {@link SendBacklog}.
 *
 * <p>Bound: {@link #isWritable} turns false when the buffer, or the bytes that the socket has not accepted, pass a
 * high-water mark; queues then deliver no more. Answers to the client's own requests are sent all the same, and {@link
 * SlowClientMonitor} stops the requests. While {@link DirectMemory} is scarce, the mark is much lower: thousands of clients
 * that do not read must leave memory for the others.
 */
public final class SendBuffer implements SlowClientMonitor.OutputCounters {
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
    private final Consumer<String> giveUp;
    private final SlowClientMonitor unread;
    private final ReadingGate reading;
    private final Runnable flush = this::flush;
    private final SendBacklog backlog;

    @Nullable
    private ByteBuf buffer;

    private int bufferBytesMax = BUFFER_BYTES_MAX;
    private int nextCapacity = BUFFER_BYTES_MIN;
    private int unflushed;
    private boolean isFlushPlanned;
    private boolean isEnding;
    private volatile boolean isFull;
    private volatile boolean isWaiting;
    private long sentBytes;

    /** Encodes a large body. */
    public interface BodyEncoder {
        /** Writes one piece, which begins at this offset of the body. @return where the next begins */
        int write(ByteBuf into, int at);
    }

    private final class BacklogOwner implements SendBacklog.Owner {
        @Override
        public String name() {
            return String.valueOf(socket.remoteAddress());
        }

        @Override
        public ByteBuf allocate(int bytes) {
            return SendBuffer.this.allocate(bytes);
        }

        @Override
        public void onFramesLoaded() {
            flush();
        }

        @Override
        public void disconnect(String reason) {
            giveUp.accept(reason);
        }
    }

    /**
     * @param reading is stopped while the client leaves too much unread
     * @param whenWritable runs on the loop when queues may deliver more after {@link #isWritable} was false
     * @param giveUp closes the connection; runs on the loop, with the reason for the log
     */
    public SendBuffer(
            Channel socket,
            SerialExecutor executor,
            ReadingGate reading,
            SendSpool spool,
            Runnable whenWritable,
            Consumer<String> giveUp) {
        this.socket = socket;
        this.executor = executor;
        this.whenWritable = whenWritable;
        this.giveUp = giveUp;
        this.reading = reading;
        this.backlog = new SendBacklog(new BacklogOwner(), executor, spool);
        socket.config().setWriteBufferWaterMark(USUAL_MARKS);
        this.unread = new SlowClientMonitor(
                this, executor, reading, () -> giveUp.accept("is not reading from its socket (send timeout)"));
    }

    /** Whether the client has left so much unread that its commands must wait. */
    public boolean isUnread() {
        return unread.isMuch();
    }

    /** Whether queues may deliver more. Any thread; the answer may be outdated at once. */
    public boolean isWritable() {
        return !isFull && !isWaiting && socket.isWritable();
    }

    /** Sends a large body as the socket accepts it. {@link #written} must follow. */
    public void stream(int bodyBytes, BodyEncoder encoder) {
        cut();
        backlog.add(bodyBytes, encoder::write);
        isWaiting = true;
        unread.look();
    }

    /** Sends the buffer, then closes the socket. Frames that wait on disk or behind a large body are dropped. */
    public void flushAndClose() {
        backlog.close(this::write);
        isWaiting = false;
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
        backlog.close(ByteBuf::release);
        isWaiting = false;
        if (buffer != null) {
            buffer.release();
            buffer = null;
        }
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
        return unflushed + backlog.unreadBytes() + (pending == null ? 0 : pending.totalPendingWriteBytes());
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
            executor.execute(() -> giveUp.accept("needs a send buffer, but direct memory is exhausted"));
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
        if (backlog.isEmpty() && (socket.isWritable() || backlog.isClosed())) {
            write(full);
        } else {
            backlog.add(full);
            isWaiting = true;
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

    /** Writes the backlog until the socket is full. Returns false if it has no more frames for now. */
    private boolean pump() {
        boolean hasMore = !backlog.isEmpty();
        while (hasMore && socket.isWritable()) {
            ByteBuf frames = backlog.poll(bufferBytesMax);
            if (frames != null) {
                write(frames);
            }
            hasMore = frames != null && !backlog.isEmpty();
        }
        isWaiting = !backlog.isEmpty();
        return hasMore;
    }

    /** The socket accepts more bytes again. @return whether queues may deliver more */
    public boolean takeMore() {
        if (!backlog.isEmpty()) {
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
        cut();
        boolean wasWaiting = isWaiting;
        boolean hasMore = pump();
        unflushed = 0;
        isFull = false;
        socket.flush();
        for (int turns = 0; hasMore && socket.isWritable(); turns++) {
            if (turns == PUMPS_PER_TURN_MAX) {
                executor.execute(flush);
                break;
            }
            hasMore = pump();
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
