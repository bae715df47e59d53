package io.leveret.node.cluster.peer;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Last handler in the pipeline. Closes the connection on any exception, which interrupts the link. */
@ChannelHandler.Sharable
final class PeerExceptionHandler extends ChannelInboundHandlerAdapter {
    static final PeerExceptionHandler INSTANCE = new PeerExceptionHandler();
    private static final Logger LOG = LoggerFactory.getLogger(PeerExceptionHandler.class);

    private PeerExceptionHandler() {}

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException || cause instanceof DecoderException) { // TLS failures are DecoderExceptions
            LOG.debug("connection with {} failed", ctx.channel().remoteAddress(), cause);
        } else {
            LOG.error(
                    "connection with {} closed after an unexpected error",
                    ctx.channel().remoteAddress(),
                    cause);
        }
        ctx.close();
    }
}
