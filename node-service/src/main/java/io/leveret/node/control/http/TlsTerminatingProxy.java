package io.leveret.node.control.http;

import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.ListenException;
import io.leveret.node.tls.TlsMaterial;
import io.leveret.node.tls.TlsProtocols;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.List;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves both TLS and plain HTTP on the control port, because load balancer probes and the previous release support
 * only plain HTTP. Tomcat cannot serve both on one port, so this proxy terminates TLS and relays to a
 * {@link ControlServer} on loopback, which also closes idle connections. Runs on its own event loop. Holds at most
 * {@link #MAX_SOCKETS} connections, each with one write buffer.
 */
public final class TlsTerminatingProxy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TlsTerminatingProxy.class);
    /** Connection limit. Each connection uses three file descriptors. */
    private static final int MAX_SOCKETS = 250;

    private static final int TLS_HANDSHAKE_RECORD = 22;

    private final InetSocketAddress backend;
    private final TlsMaterial tls;
    private final EventLoops loop;
    private Channel serverChannel;
    private int connectionCount;

    /** @throws IllegalStateException if the port is in use */
    public TlsTerminatingProxy(
            InetSocketAddress address, InetSocketAddress backend, TlsMaterial tls, FaultHandler onFault) {
        this.backend = backend;
        this.tls = tls;
        this.loop = new EventLoops(1, onFault);
        try {
            this.serverChannel = bind(address);
        } catch (ListenException e) {
            loop.close();
            throw e;
        }
    }

    /** Moves the port, or throws {@link ListenException} and keeps the current one. Not thread-safe. */
    public void rebind(InetSocketAddress address) {
        Channel previous = serverChannel;
        serverChannel = bind(address);
        previous.close();
    }

    private Channel bind(InetSocketAddress address) {
        ChannelFuture bindFuture = new ServerBootstrap()
                .group(loop.group())
                .channel(EventLoops.serverChannelType())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel client) {
                        onAccepted(client);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bindFuture.isSuccess()) {
            throw new ListenException("control", address, bindFuture.cause());
        }
        return bindFuture.channel();
    }

    private void onAccepted(Channel client) {
        Channel listener = client.parent();
        // At the connection limit, stop accepting. Further clients wait in the kernel's accept queue.
        listener.config().setAutoRead(++connectionCount < MAX_SOCKETS);
        client.closeFuture().addListener(closed -> listener.config().setAutoRead(--connectionCount < MAX_SOCKETS));
        ChannelFuture backendConnect = new Bootstrap()
                .group(client.eventLoop())
                .channel(EventLoops.clientChannelType())
                .handler(new Relay(client))
                .connect(backend);
        client.pipeline().addLast(new TlsDetector(), new Relay(backendConnect.channel()));
        backendConnect.addListener(connected -> {
            if (connected.isSuccess()) {
                client.config().setAutoRead(true);
            } else {
                client.close();
            }
        });
    }

    private final class TlsDetector extends ByteToMessageDecoder {
        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            if (in.getByte(in.readerIndex()) == TLS_HANDSHAKE_RECORD) {
                SSLEngine engine = tls.context().createSSLEngine();
                engine.setUseClientMode(false);
                TlsProtocols.restrict(engine);
                ctx.pipeline().replace(this, "tls", new SslHandler(engine));
            } else {
                ctx.pipeline().remove(this);
            }
        }
    }

    /** Forwards the bytes read from one channel to the other, with backpressure. */
    private static final class Relay extends ChannelInboundHandlerAdapter {
        private final Channel peer;

        Relay(Channel peer) {
            this.peer = peer;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            peer.writeAndFlush(bytes);
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
            peer.config().setAutoRead(ctx.channel().isWritable());
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            peer.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            LOG.debug("control connection from {} ended", ctx.channel().remoteAddress(), cause);
            ctx.close();
        }
    }

    @Override
    public void close() {
        loop.close();
    }
}
