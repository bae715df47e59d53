package io.leveret.node.clients;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Delays a connection until its TLS handshake succeeds, so a failed client costs only a socket and a log line. */
final class TlsHandshakeHandler extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(TlsHandshakeHandler.class);

    private boolean hasFailed;

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        // The event is not forwarded until the TLS handshake has succeeded.
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent completion) {
            if (completion.isSuccess()) {
                ctx.fireChannelActive();
                ctx.pipeline().remove(this);
            } else {
                onHandshakeFailed(ctx, completion.cause());
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        onHandshakeFailed(ctx, cause);
    }

    private void onHandshakeFailed(ChannelHandlerContext ctx, Throwable cause) {
        if (hasFailed) {
            return; // the same failure is reported twice
        }
        hasFailed = true;
        Throwable root = cause;
        boolean isCertificateError = false; // a malformed certificate also has an IOException as its root cause
        while (root.getCause() != null) {
            isCertificateError |= root instanceof CertificateException;
            root = root.getCause();
        }
        if (root instanceof IOException && !(root instanceof SSLException) && !isCertificateError) {
            // Load balancer health checks close or reset their socket before the handshake is complete.
            LOG.debug("client {} disconnected during its TLS handshake", Endpoints.clientAddress(ctx.channel()));
        } else {
            LOG.warn("TLS handshake with {} failed: {}", Endpoints.clientAddress(ctx.channel()), describe(root));
        }
        ctx.close();
    }

    /** Describes the failure on a single line, regardless of what the client sent. */
    private static String describe(Throwable cause) {
        if (cause instanceof NotSslRecordException) {
            return "the client does not speak TLS";
        } else if (cause instanceof SslHandshakeTimeoutException) {
            return cause.getMessage() + ". If this is the Java client with useNio(), see docs/operating/clients.md";
        }
        return String.valueOf(cause.getMessage() == null ? cause : cause.getMessage())
                .replaceAll("\\p{Cntrl}+", " ");
    }
}
