package io.leveret.node.clients;

import io.leveret.node.broker.queue.core.DeliveryMemory;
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
 * <p>Frames are encoded into buffers, which are flushed to the socket at the end of the event loop batch, with a single
 * system call. A large body is encoded in chunks as the socket accepts them, so slow consumers share one copy. Data
 * that the socket cannot accept waits in the {@link SendBacklog}.
 *
 * <p>To limit memory, {@link #isWritable} becomes false when the buffer or the socket's pending bytes exceed a
 * high-water mark, and queues then stop delivering. Responses to the client's own requests are still sent, and
 * {@link SlowClientMonitor} throttles those requests. While {@link DirectMemory} is scarce, the high-water mark is much
 * lower, so that thousands of clients that do not read cannot exhaust it.
 */
public final class SendBuffer implements SlowClientMonitor.OutputCounters {
    /** Large enough to amortise a system call over many messages, and small enough to stay in the CPU cache. */
    private static final int MAX_BUFFER_BYTES = 256 << 10;

    private static final int MIN_BUFFER_BYTES = 4 << 10;
    /** Maximum buffer size while direct memory is scarce. */
    private static final int SCARCE_BUFFER_BYTES = 16 << 10;

    private static final WriteBufferWaterMark DEFAULT_WATER_MARKS = new WriteBufferWaterMark(128 << 10, 512 << 10);
    private static final WriteBufferWaterMark SCARCE_WATER_MARKS =
            new WriteBufferWaterMark(SCARCE_BUFFER_BYTES / 2, SCARCE_BUFFER_BYTES);
    /** A body of at least this size is encoded incrementally, as the socket accepts it. */
    public static final int LARGE_BODY_BYTES = 512 << 10;
    /** Maximum backlog writes per flush, so that a fast socket does not monopolise the event loop. */
    private static final int MAX_DRAINS_PER_FLUSH = 8;

    private final Channel socket;
    private final SerialExecutor executor;
    private final Runnable onWritable;
    private final Consumer<String> closeConnection;
    private final SlowClientMonitor monitor;
    private final ReadingGate gate;
    private final Runnable flushTask = this::flush;
    private final SendBacklog backlog;
    private final SendSpool spool;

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
        /** Writes one chunk starting at the given body offset, and returns the offset of the next chunk. */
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
     * Creates a send buffer. Both callbacks run on the event loop: {@code onWritable} when queues may deliver again,
     * and {@code closeConnection} with a reason to log. {@code gate} stops reads while too much output is pending.
     */
    public SendBuffer(
            Channel socket,
            SerialExecutor executor,
            ReadingGate gate,
            SendSpool spool,
            Runnable onWritable,
            Consumer<String> closeConnection) {
        this.socket = socket;
        this.executor = executor;
        this.onWritable = onWritable;
        this.closeConnection = closeConnection;
        this.gate = gate;
        this.spool = spool;
        this.backlog = new SendBacklog(new BacklogOwner(), executor, spool);
        socket.config().setWriteBufferWaterMark(DEFAULT_WATER_MARKS);
        this.monitor = new SlowClientMonitor(
                this, executor, gate, () -> closeConnection.accept("is not reading from its socket (send timeout)"));
    }

    /** Whether the client has so much unread data that its commands must wait. */
    public boolean isSlowReader() {
        return monitor.isBacklogged();
    }

    /** Whether queues may deliver more. May be called from any thread, so the result is only a hint. */
    public boolean isWritable() {
        return !isFull && !hasBacklog && socket.isWritable();
    }

    /** Sends a large body as the socket accepts it. {@link #onFrameWritten} must follow. */
    public void streamBody(int bodyBytes, BodyEncoder encoder) {
        finishBuffer();
        backlog.add(bodyBytes, encoder::write);
        hasBacklog = true;
        monitor.checkBacklog();
    }

    /** Sends the buffer, then closes the socket. Frames that are queued on disk or behind a large body are dropped. */
    public void flushAndClose() {
        backlog.close(this::write);
        hasBacklog = false;
        finishBuffer();
        socket.writeAndFlush(socket.alloc().buffer(0)).addListener(ChannelFutureListener.CLOSE);
    }

    /** Sends all pending frames, and then shuts down the output. The socket can still be read. */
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

    /** Discards all pending frames after the socket has closed. */
    public void discard() {
        isShutdownPending = false;
        monitor.stop();
        backlog.close(ByteBuf::release);
        hasBacklog = false;
        if (buffer != null) {
            buffer.release();
            buffer = null;
        }
    }

    DeliveryMemory memory() {
        return spool.memory();
    }

    long sentBytes() {
        return sentBytes;
    }

    /** Returns the bytes that the socket has accepted, including the sent part of its first queued buffer. */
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

    /** Like {@link #openBuffer()}, but starts a new buffer if the current one lacks capacity for {@code bytes}. */
    public ByteBuf openBuffer(int bytes) {
        ByteBuf current = buffer;
        if (current != null && current.writableBytes() < bytes) {
            finishBuffer(); // growing the buffer would copy it
        }
        return openBuffer();
    }

    /** Returns the buffer to write the next frame to. {@link #onFrameWritten} must follow. */
    public ByteBuf openBuffer() {
        ByteBuf current = buffer;
        if (current == null) {
            current = allocate(nextCapacity);
            buffer = current;
        }
        return current;
    }

    /** Allocates a direct buffer. If direct memory is exhausted, disconnects only this client. */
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
            maxBufferBytes = isScarce ? SCARCE_BUFFER_BYTES : MAX_BUFFER_BYTES;
            nextCapacity = Math.min(nextCapacity, maxBufferBytes);
            socket.config().setWriteBufferWaterMark(isScarce ? SCARCE_WATER_MARKS : DEFAULT_WATER_MARKS);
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

    /** Passes the current buffer to the socket or the backlog, without flushing. */
    private void finishBuffer() {
        ByteBuf finished = buffer;
        if (finished == null) {
            return;
        }
        buffer = null;
        int bytes = finished.readableBytes();
        // Assume that the next batch will be of a similar size.
        nextCapacity =
                Math.max(MIN_BUFFER_BYTES, Math.min(maxBufferBytes, Integer.highestOneBit(unflushedBytes + bytes) * 2));
        if (backlog.isEmpty() && (socket.isWritable() || backlog.isClosed())) {
            write(finished);
        } else {
            backlog.add(finished);
            hasBacklog = true;
        }
        monitor.checkBacklog();
    }

    private void write(ByteBuf frames) {
        int bytes = frames.readableBytes();
        sentBytes += bytes;
        unflushedBytes += bytes;
        isFull = unflushedBytes >= maxBufferBytes;
        socket.write(frames, socket.voidPromise());
    }

    /** Writes the backlog until the socket is full. Returns false if the backlog has no more frames available. */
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

    /** Called when the socket becomes writable again. Returns whether queues may deliver more. */
    public boolean onSocketWritable() {
        if (!backlog.isEmpty()) {
            flush();
        }
        monitor.checkBacklog();
        return isWritable();
    }

    private void flush() {
        isFlushScheduled = false;
        gate.endPause();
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
            // Run as a separate task, so that one fast consumer does not monopolise the event loop.
            executor.execute(onWritable);
        }
        monitor.onFlushed();
        if (isShutdownPending && !hasBacklog) {
            shutDown();
        }
    }
}
