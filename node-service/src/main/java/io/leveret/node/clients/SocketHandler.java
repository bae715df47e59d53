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
import org.slf4j.event.Level;

/**
 * Feeds a socket's bytes to its connection, and buffers an incomplete frame until the rest arrives.
 *
 * <p>An unexpected exception closes only this connection, and its unacknowledged messages are requeued. The node stops
 * only if closing the connection fails too, because those messages could then be stuck forever.
 */
final class SocketHandler extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(SocketHandler.class);

    /** Task that decodes the buffered bytes again. Not a pipeline event, as it must work after the socket closes. */
    private static final AttributeKey<Runnable> REPLAY = AttributeKey.valueOf(SocketHandler.class, "replay");

    private final Function<SerialExecutor, ClientConnection> factory;
    private final EventLoops loops;
    private final FaultHandler faultHandler;

    private @Nullable ClientConnection connection;

    @Nullable
    private ByteBuf unconsumed;

    /** Non-null while the connection is still processing input after its socket has closed. */
    private @Nullable Cancellable drainTimeout;

    SocketHandler(Function<SerialExecutor, ClientConnection> factory, EventLoops loops, FaultHandler faultHandler) {
        this.factory = factory;
        this.loops = loops;
        this.faultHandler = faultHandler;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (ctx.channel().remoteAddress() == null || ctx.channel().localAddress() == null) {
            ctx.close(); // the socket was closed before it became active
            return;
        }
        IsolatingExecutor executor = new IsolatingExecutor(
                loops.executorFor(ctx.channel()), cause -> onUnexpectedError(ctx.channel(), cause));
        ctx.channel().attr(REPLAY).set(() -> replayUnconsumed(ctx));
        connection = factory.apply(executor);
    }

    @SuppressWarnings("IllegalCatch") // handles exceptions as Netty would during a read
    private void replayUnconsumed(ChannelHandlerContext ctx) {
        try {
            channelRead(ctx, Unpooled.EMPTY_BUFFER);
        } catch (RuntimeException | Error e) {
            exceptionCaught(ctx, e);
        }
    }

    /** Feeds the socket's buffered, unconsumed bytes to its connection again. */
    static void replay(Channel socket) {
        Runnable replay = socket.attr(REPLAY).get();
        if (replay != null) {
            replay.run();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf in = (ByteBuf) message;
        ClientConnection current = connection;
        if (current == null) {
            in.release();
            return;
        }
        int newBytes = in.readableBytes();
        ByteBuf previous = unconsumed;
        unconsumed = null;
        ByteBuf buf = previous == null ? in : ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(ctx.alloc(), previous, in);
        current.onBytesReceived(buf, newBytes);
        if (buf.isReadable() && connection != null) {
            // Discard the consumed bytes, because a busy client's reads rarely end on a frame boundary.
            unconsumed = buf.discardSomeReadBytes();
        } else {
            buf.release();
        }
        if (drainTimeout != null && !current.hasPausedInput(unconsumed != null)) {
            drainTimeout.cancel();
            disconnect();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (connection != null && connection.hasPausedInput(unconsumed != null)) {
            drainTimeout = connection.newDrainTimeout(() -> onDrainTimeout(ctx.channel()));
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
        ClientConnection current = connection;
        connection = null;
        if (unconsumed != null) {
            unconsumed.release();
            unconsumed = null;
        }
        if (current != null) {
            current.onSocketClosed();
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
            // Load balancer health checks end with a TCP reset, at any point before the login.
            boolean isProbe = cause instanceof IOException && (connection == null || !connection.hasOpened());
            LOG.atLevel(isProbe ? Level.DEBUG : Level.INFO)
                    .log(
                            "connection from {} ended: {}",
                            Endpoints.clientAddress(ctx.channel()),
                            Causes.describe(cause));
            ctx.close();
        } else {
            onUnexpectedError(ctx.channel(), cause);
        }
    }

    @SuppressWarnings("IllegalCatch") // a failure while closing a broken connection must not go unnoticed
    private void onUnexpectedError(Channel socket, Throwable cause) {
        ClientConnection current = connection;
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
