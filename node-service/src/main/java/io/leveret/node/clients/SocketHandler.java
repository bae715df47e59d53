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

    private final Function<SerialExecutor, ClientProtocol.Connection> connections;
    private final EventLoops loops;
    private final FaultHandler faults;

    private ClientProtocol.@Nullable Connection connection;

    @Nullable
    private ByteBuf rest;

    /** Set while the socket is closed, and the connection still processes what it has read. */
    private @Nullable Cancellable drainTimeout;

    SocketHandler(
            Function<SerialExecutor, ClientProtocol.Connection> connections, EventLoops loops, FaultHandler faults) {
        this.connections = connections;
        this.loops = loops;
        this.faults = faults;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (ctx.channel().remoteAddress() == null || ctx.channel().localAddress() == null) {
            ctx.close(); // closed already
            return;
        }
        IsolatingExecutor contained =
                new IsolatingExecutor(loops.of(ctx.channel()), cause -> broken(ctx.channel(), cause));
        ctx.channel().attr(REPLAY).set(() -> readRest(ctx));
        connection = connections.apply(contained);
    }

    @SuppressWarnings("IllegalCatch") // as the pipeline does for a read
    private void readRest(ChannelHandlerContext ctx) {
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
        ClientProtocol.Connection open = connection;
        if (open == null) {
            in.release();
            return;
        }
        int newBytes = in.readableBytes();
        ByteBuf before = rest;
        rest = null;
        ByteBuf all = before == null ? in : ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(ctx.alloc(), before, in);
        open.received(all, newBytes);
        if (all.isReadable() && connection != null) {
            // Frees the bytes before the incomplete frame: the reads of a busy client seldom end where a frame ends.
            rest = all.discardSomeReadBytes();
        } else {
            all.release();
        }
        if (drainTimeout != null && open.drainNanos(rest != null) == 0) {
            drainTimeout.cancel();
            disconnect();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        long drainNanos = connection == null ? 0 : connection.drainNanos(rest != null);
        if (connection != null && drainNanos > 0) {
            drainTimeout = new DrainTimeout(connection.reading(), () -> onDrainTimeout(ctx.channel()), drainNanos);
        } else {
            disconnect();
        }
    }

    private void onDrainTimeout(Channel socket) {
        LOG.warn(
                "connection from {} made no progress after its socket closed; dropping its waiting commands and {} undecoded bytes",
                Endpoints.client(socket),
                rest == null ? 0 : rest.readableBytes());
        disconnect();
    }

    private void disconnect() {
        ClientProtocol.Connection open = connection;
        connection = null;
        if (rest != null) {
            rest.release();
            rest = null;
        }
        if (open != null) {
            open.disconnected();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (connection != null && ctx.channel().isWritable()) {
            connection.writable();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException || cause instanceof DecoderException || DirectMemory.isExhausted(cause)) {
            LOG.info("connection from {} ended: {}", Endpoints.client(ctx.channel()), Causes.describe(cause));
            ctx.close();
        } else {
            broken(ctx.channel(), cause);
        }
    }

    @SuppressWarnings("IllegalCatch") // the end of a connection that failed must not fail unnoticed
    private void broken(Channel socket, Throwable cause) {
        ClientProtocol.Connection open = connection;
        if (open == null || (cause instanceof VirtualMachineError && !(cause instanceof StackOverflowError))) {
            faults.fatal("failed to close a client connection", cause);
            return;
        }
        LOG.error("connection from {} is closed after an unexpected error", Endpoints.client(socket), cause);
        try {
            open.broken();
        } catch (RuntimeException | Error e) {
            faults.fatal("failed to close a client connection", e);
        }
    }
}
