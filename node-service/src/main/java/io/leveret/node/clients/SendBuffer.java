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
    private static final int MAX_BUFFER_BYTES = 256 << 10;

    private static final int MIN_BUFFER_BYTES = 4 << 10;
    /** The largest buffer while memory is scarce. */
    private static final int LOW_MEMORY_BUFFER_BYTES = 16 << 10;

    private static final WriteBufferWaterMark DEFAULT_WATER_MARKS = new WriteBufferWaterMark(128 << 10, 512 << 10);
    private static final WriteBufferWaterMark LOW_MEMORY_WATER_MARKS =
            new WriteBufferWaterMark(LOW_MEMORY_BUFFER_BYTES / 2, LOW_MEMORY_BUFFER_BYTES);
    /** A body of this size or more is encoded as the socket accepts it. */
    public static final int LARGE_BODY_BYTES = 512 << 10;
    /** A fast socket must not occupy the event loop for longer. */
    private static final int MAX_DRAINS_PER_FLUSH = 8;

    private final Channel socket;
    private final SerialExecutor executor;
    private final Runnable writableCallback;
    private final Consumer<String> closeConnection;
    private final SlowClientMonitor slowClientMonitor;
    private final ReadingGate readingGate;
    private final Runnable flushTask = this::flush;
    private final SendBacklog backlog;

    @Nullable
    private ByteBuf buffer;

    private int maxBufferBytes = MAX_BUFFER_BYTES;
    private int nextCapacity = MIN_BUFFER_BYTES;
    private int unflushedBytes;
    private boolean isFlushScheduled;
    private boolean isShutdownPending;
    private volatile boolean isFull;
    private volatile boolean hasBacklog;
    private long sentBytes;

    /** Encodes a large body. */
    public interface BodyEncoder {
        /** Writes one piece, which begins at this offset of the body. @return where the next begins */
        int write(ByteBuf target, int offset);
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
            closeConnection.accept(reason);
        }
    }

    /**
     * @param readingGate is stopped while the client leaves too much unread
     * @param writableCallback runs on the loop when queues may deliver more after {@link #isWritable} was false
     * @param closeConnection closes the connection; runs on the loop, with the reason for the log
     */
    public SendBuffer(
            Channel socket,
            SerialExecutor executor,
            ReadingGate readingGate,
            SendSpool spool,
            Runnable writableCallback,
            Consumer<String> closeConnection) {
        this.socket = socket;
        this.executor = executor;
        this.writableCallback = writableCallback;
        this.closeConnection = closeConnection;
        this.readingGate = readingGate;
        this.backlog = new SendBacklog(new BacklogOwner(), executor, spool);
        socket.config().setWriteBufferWaterMark(DEFAULT_WATER_MARKS);
        this.slowClientMonitor = new SlowClientMonitor(
                this,
                executor,
                readingGate,
                () -> closeConnection.accept("is not reading from its socket (send timeout)"));
    }

    /** Whether the client has left so much unread that its commands must wait. */
    public boolean isSlowReader() {
        return slowClientMonitor.isBacklogged();
    }

    /** Whether queues may deliver more. Any thread; the answer may be outdated at once. */
    public boolean isWritable() {
        return !isFull && !hasBacklog && socket.isWritable();
    }

    /** Sends a large body as the socket accepts it. {@link #onFrameWritten} must follow. */
    public void streamBody(int bodyBytes, BodyEncoder encoder) {
        finishBuffer();
        backlog.add(bodyBytes, encoder::write);
        hasBacklog = true;
        slowClientMonitor.checkBacklog();
    }

    /** Sends the buffer, then closes the socket. Frames that wait on disk or behind a large body are dropped. */
    public void flushAndClose() {
        backlog.close(this::write);
        hasBacklog = false;
        finishBuffer();
        socket.writeAndFlush(socket.alloc().buffer(0)).addListener(ChannelFutureListener.CLOSE);
    }

    /** Sends everything, then the end of the stream. The socket can still be read. */
    public void shutDownWhenSent() {
        isShutdownPending = true;
        onFrameWritten();
    }

    private void shutDown() {
        isShutdownPending = false;
        SslHandler tls = socket.pipeline().get(SslHandler.class);
        ChannelFuture sent = tls == null ? socket.writeAndFlush(Unpooled.EMPTY_BUFFER) : tls.closeOutbound();
        sent.addListener(ignored -> ((DuplexChannel) socket).shutdownOutput());
    }

    /** Drops everything: the socket is closed. */
    public void discard() {
        isShutdownPending = false;
        slowClientMonitor.stop();
        backlog.close(ByteBuf::release);
        hasBacklog = false;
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
    public long acceptedBytes() {
        var pending = socket.unsafe().outboundBuffer();
        return pending == null ? sentBytes : sentBytes - pending.totalPendingWriteBytes() + pending.currentProgress();
    }

    @Override
    public long pendingBytes() {
        var pending = socket.unsafe().outboundBuffer();
        return unflushedBytes + backlog.unreadBytes() + (pending == null ? 0 : pending.totalPendingWriteBytes());
    }

    /** As {@link #openBuffer()}, for about so many bytes. */
    public ByteBuf openBuffer(int bytes) {
        ByteBuf current = buffer;
        if (current != null && current.writableBytes() < bytes) {
            finishBuffer(); // a buffer that grows is copied
        }
        return openBuffer();
    }

    /** The buffer for the next frame. {@link #onFrameWritten} must follow. */
    public ByteBuf openBuffer() {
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
            executor.execute(() -> closeConnection.accept("needs a send buffer, but direct memory is exhausted"));
            return socket.alloc().heapBuffer(bytes);
        }
    }

    private void adaptToMemory() {
        boolean isScarce = DirectMemory.isScarce();
        if (isScarce == (maxBufferBytes == MAX_BUFFER_BYTES)) {
            maxBufferBytes = isScarce ? LOW_MEMORY_BUFFER_BYTES : MAX_BUFFER_BYTES;
            nextCapacity = Math.min(nextCapacity, maxBufferBytes);
            socket.config().setWriteBufferWaterMark(isScarce ? LOW_MEMORY_WATER_MARKS : DEFAULT_WATER_MARKS);
        }
    }

    public void onFrameWritten() {
        if (buffer != null && buffer.readableBytes() >= maxBufferBytes) {
            finishBuffer();
        }
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            executor.atEndOfBatch(flushTask);
        }
    }

    /** Hands the buffer to the socket, without a system call yet. */
    private void finishBuffer() {
        ByteBuf finished = buffer;
        if (finished == null) {
            return;
        }
        buffer = null;
        int bytes = finished.readableBytes();
        // The next batch is probably like this one.
        nextCapacity =
                Math.max(MIN_BUFFER_BYTES, Math.min(maxBufferBytes, Integer.highestOneBit(unflushedBytes + bytes) * 2));
        if (backlog.isEmpty() && (socket.isWritable() || backlog.isClosed())) {
            write(finished);
        } else {
            backlog.add(finished);
            hasBacklog = true;
        }
        slowClientMonitor.checkBacklog();
    }

    private void write(ByteBuf frames) {
        int bytes = frames.readableBytes();
        sentBytes += bytes;
        unflushedBytes += bytes;
        isFull = unflushedBytes >= maxBufferBytes;
        socket.write(frames, socket.voidPromise());
    }

    /** Writes the backlog until the socket is full. Returns false if it has no more frames for now. */
    private boolean drainBacklog() {
        boolean hasMore = !backlog.isEmpty();
        while (hasMore && socket.isWritable()) {
            ByteBuf frames = backlog.poll(maxBufferBytes);
            if (frames != null) {
                write(frames);
            }
            hasMore = frames != null && !backlog.isEmpty();
        }
        hasBacklog = !backlog.isEmpty();
        return hasMore;
    }

    /** The socket accepts more bytes again. @return whether queues may deliver more */
    public boolean onSocketWritable() {
        if (!backlog.isEmpty()) {
            flush();
        }
        slowClientMonitor.checkBacklog();
        return isWritable();
    }

    private void flush() {
        isFlushScheduled = false;
        readingGate.endPause();
        adaptToMemory();
        boolean wasFull = isFull;
        finishBuffer();
        boolean hadBacklog = hasBacklog;
        boolean hasMore = drainBacklog();
        unflushedBytes = 0;
        isFull = false;
        socket.flush();
        for (int drains = 0; hasMore && socket.isWritable(); drains++) {
            if (drains == MAX_DRAINS_PER_FLUSH) {
                executor.execute(flushTask);
                break;
            }
            hasMore = drainBacklog();
            unflushedBytes = 0;
            socket.flush();
        }
        isFull = false;
        if ((wasFull || hadBacklog) && isWritable()) {
            // Runs as a task of its own, so that one fast consumer does not occupy the event loop.
            executor.execute(writableCallback);
        }
        slowClientMonitor.onFlushed();
        if (isShutdownPending && !hasBacklog) {
            shutDown();
        }
    }
}
