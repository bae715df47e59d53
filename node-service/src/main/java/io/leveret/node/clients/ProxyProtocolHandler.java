package io.leveret.node.clients;

import io.leveret.model.Networks;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays a connection and its TLS handshake until the PROXY protocol header has identified the client. Trusted proxies
 * must send a header, and other peers must not. Used on the socket's event loop. Buffers at most one header.
 */
final class ProxyProtocolHandler extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ProxyProtocolHandler.class);
    private static final int HEADER_TIMEOUT_SECONDS = 5;

    /** Maximum size of the optional TLV fields of version 2, which are ignored. */
    private static final int MAX_TLV_BYTES = 4_096;

    private final Networks proxies;
    private final Runnable addHandlers;
    private @Nullable Future<?> timeout;
    private boolean isFromProxy;
    private boolean isRefused;

    /** {@code addHandlers} appends the handlers for the data that follows the header. */
    ProxyProtocolHandler(Networks proxies, Runnable addHandlers) {
        this.proxies = proxies;
        this.addHandlers = addHandlers;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        isFromProxy =
                ctx.channel().remoteAddress() instanceof InetSocketAddress peer && proxies.contains(peer.getAddress());
        String description = isFromProxy ? "no complete PROXY protocol header" : "nothing";
        timeout = ctx.executor()
                .schedule(
                        () -> refuse(ctx, "it sent " + description + " within " + HEADER_TIMEOUT_SECONDS + " seconds"),
                        HEADER_TIMEOUT_SECONDS,
                        TimeUnit.SECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (isRefused) {
            ReferenceCountUtil.release(message);
        } else if (message instanceof HAProxyMessage header) {
            try {
                applyAddresses(ctx, header);
            } finally {
                header.release();
            }
            startConnection(ctx);
            ctx.pipeline().remove(this);
        } else {
            onFirstBytes(ctx, (ByteBuf) message);
        }
    }

    /** Detects a PROXY header by its first byte, since Netty's decoder needs 13 and an AMQP client sends only 8. */
    private void onFirstBytes(ChannelHandlerContext ctx, ByteBuf in) {
        byte first = in.getByte(in.readerIndex());
        boolean isHeader = first == 'P' || first == '\r';
        if (isHeader != isFromProxy) {
            in.release();
            refuse(
                    ctx,
                    isFromProxy
                            ? "it sent no PROXY protocol header. Make the proxy send one, or let clients connect"
                                    + " directly by listing only the proxies in LEVERET_TRUSTED_PROXIES"
                            : "it sent a PROXY protocol header, but is not in LEVERET_TRUSTED_PROXIES");
        } else if (isHeader) {
            ctx.pipeline().addFirst(new HAProxyMessageDecoder(MAX_TLV_BYTES)).fireChannelRead(in);
        } else {
            startConnection(ctx);
            ctx.fireChannelRead(in);
            ctx.pipeline().remove(this);
        }
    }

    /** Applies the proxied TCP addresses. Other headers, such as those of health checks, are ignored. */
    private static void applyAddresses(ChannelHandlerContext ctx, HAProxyMessage header) {
        HAProxyProxiedProtocol protocol = header.proxiedProtocol();
        if (protocol == HAProxyProxiedProtocol.TCP4 || protocol == HAProxyProxiedProtocol.TCP6) {
            InetAddress proxy = ((InetSocketAddress) ctx.channel().remoteAddress()).getAddress();
            Endpoints.setProxiedAddresses(
                    ctx.channel(),
                    new InetSocketAddress(
                            effectiveAddress(parseAddress(header.sourceAddress()), proxy), header.sourcePort()),
                    new InetSocketAddress(parseAddress(header.destinationAddress()), header.destinationPort()));
        }
    }

    private static InetAddress parseAddress(String ipLiteral) {
        return NetUtil.createInetAddressFromIpAddressString(ipLiteral);
    }

    /**
     * Returns the proxy's address for a loopback client of a remote proxy, so that the client does not count as local
     * for {@code loopback_users}.
     */
    static InetAddress effectiveAddress(InetAddress reported, InetAddress proxy) {
        return reported.isLoopbackAddress() && !proxy.isLoopbackAddress() ? proxy : reported;
    }

    private void startConnection(ChannelHandlerContext ctx) {
        addHandlers.run();
        ctx.fireChannelActive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            ctx.close(); // load balancer health checks end with a TCP reset
            return;
        }
        Throwable root = cause;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        refuse(
                ctx,
                "its PROXY protocol header is invalid: "
                        + ClientLogin.sanitizeForLog(String.valueOf(root.getMessage())));
    }

    private void refuse(ChannelHandlerContext ctx, String reason) {
        if (!isRefused) {
            isRefused = true;
            LOG.warn("connection from {} refused: {}", ctx.channel().remoteAddress(), reason);
            ctx.close();
        }
    }

    /** Cancels the timeout. Also called when the socket closes. */
    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }
}
