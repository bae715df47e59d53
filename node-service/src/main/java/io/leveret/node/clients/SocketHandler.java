package io.leveret.node.clients;

import io.leveret.model.Causes;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.DirectMemory;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.IsolatingExecutor;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the bytes of a socket to its connection, and keeps those of an incomplete frame until the rest arrives.
 *
 * <p>An unexpected exception closes this connection alone: its queues get back what the client has
 * not acknowledged. The node stops only if the end of a connection fails, because messages could stay with it for ever.
 */
final class SocketHandler extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(SocketHandler.class);

    /** Not a pipeline event, because the pipeline is dismantled when the socket closes. */
    private static final AttributeKey<Runnable> REPLAY = AttributeKey.valueOf(SocketHandler.class, "replay");

    private final Function<SerialExecutor, ClientProtocol.Connection> connectionFactory;
    private final EventLoops loops;
    private final FaultHandler faultHandler;

    private ClientProtocol.@Nullable Connection connection;

    @Nullable
    private ByteBuf unconsumed;

    /** Set while the socket is closed, and the connection still processes what it has read. */
    private @Nullable Cancellable drainTimeout;

    SocketHandler(
            Function<SerialExecutor, ClientProtocol.Connection> connectionFactory,
            EventLoops loops,
            FaultHandler faultHandler) {
        this.connectionFactory = connectionFactory;
        this.loops = loops;
        this.faultHandler = faultHandler;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (ctx.channel().remoteAddress() == null || ctx.channel().localAddress() == null) {
            ctx.close(); // closed already
            return;
        }
        IsolatingExecutor executor = new IsolatingExecutor(
                loops.executorFor(ctx.channel()), cause -> onUnexpectedError(ctx.channel(), cause));
        ctx.channel().attr(REPLAY).set(() -> replayUnconsumed(ctx));
        connection = connectionFactory.apply(executor);
    }

    @SuppressWarnings("IllegalCatch") // as the pipeline does for a read
    private void replayUnconsumed(ChannelHandlerContext ctx) {
        try {
            channelRead(ctx, Unpooled.EMPTY_BUFFER);
        } catch (RuntimeException | Error e) {
            exceptionCaught(ctx, e);
        }
    }

    /** Passes the bytes that the connection of this socket has left in the buffer to it again. */
    static void replay(Channel socket) {
        Runnable replay = socket.attr(REPLAY).get();
        if (replay != null) {
            replay.run();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf in = (ByteBuf) message;
        ClientProtocol.Connection current = connection;
        if (current == null) {
            in.release();
            return;
        }
        int newBytes = in.readableBytes();
        ByteBuf previous = unconsumed;
        unconsumed = null;
        ByteBuf cumulation =
                previous == null ? in : ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(ctx.alloc(), previous, in);
        current.onBytesReceived(cumulation, newBytes);
        if (cumulation.isReadable() && connection != null) {
            // Frees the bytes before the incomplete frame: the reads of a busy client seldom end where a frame ends.
            unconsumed = cumulation.discardSomeReadBytes();
        } else {
            cumulation.release();
        }
        if (drainTimeout != null && current.drainTimeoutNanos(unconsumed != null) == 0) {
            drainTimeout.cancel();
            disconnect();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        long drainNanos = connection == null ? 0 : connection.drainTimeoutNanos(unconsumed != null);
        if (connection != null && drainNanos > 0) {
            drainTimeout = new DrainTimeout(connection.readingGate(), () -> onDrainTimeout(ctx.channel()), drainNanos);
        } else {
            disconnect();
        }
    }

    private void onDrainTimeout(Channel socket) {
        LOG.warn(
                "connection from {} made no progress after its socket closed; dropping its waiting commands and {} undecoded bytes",
                Endpoints.clientAddress(socket),
                unconsumed == null ? 0 : unconsumed.readableBytes());
        disconnect();
    }

    private void disconnect() {
        ClientProtocol.Connection current = connection;
        connection = null;
        if (unconsumed != null) {
            unconsumed.release();
            unconsumed = null;
        }
        if (current != null) {
            current.onDisconnected();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (connection != null && ctx.channel().isWritable()) {
            connection.onWritable();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException || cause instanceof DecoderException || DirectMemory.isExhausted(cause)) {
            LOG.info("connection from {} ended: {}", Endpoints.clientAddress(ctx.channel()), Causes.describe(cause));
            ctx.close();
        } else {
            onUnexpectedError(ctx.channel(), cause);
        }
    }

    @SuppressWarnings("IllegalCatch") // the end of a connection that failed must not fail unnoticed
    private void onUnexpectedError(Channel socket, Throwable cause) {
        ClientProtocol.Connection current = connection;
        if (current == null || (cause instanceof VirtualMachineError && !(cause instanceof StackOverflowError))) {
            faultHandler.onFatalError("failed to close a client connection", cause);
            return;
        }
        LOG.error("connection from {} is closed after an unexpected error", Endpoints.clientAddress(socket), cause);
        try {
            current.closeWithInternalError();
        } catch (RuntimeException | Error e) {
            faultHandler.onFatalError("failed to close a client connection", e);
        }
    }
}
