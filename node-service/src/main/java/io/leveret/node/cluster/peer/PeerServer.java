package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.ListenException;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts the connections of the peers whose names sort before this node's, and answers probes. */
final class PeerServer {
    private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);

    private final PeerLinks links;
    private @Nullable Channel listening;

    PeerServer(PeerLinks links) {
        this.links = links;
    }

    int start() {
        InetSocketAddress address = links.config().listen();
        var bound = new ServerBootstrap()
                .group(links.loops().group())
                .channel(EventLoops.serverChannelType())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        PeerTls tls = links.config().tls();
                        if (tls != null) {
                            tls.called(channel);
                        }
                        new InboundConnection(channel);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new ListenException("inter-node", address, bound.cause());
        }
        listening = bound.channel();
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    void close() {
        if (listening != null) {
            listening.close();
        }
    }

    /** One connection until it is a link. */
    private final class InboundConnection implements PeerHandshake.Callback {
        private final Channel channel;
        private final PeerHandshake handshake;
        private final PeerFrameDecoder decoder;
        private final Cancellable deadline;

        InboundConnection(Channel channel) {
            this.channel = channel;
            handshake = PeerHandshake.called(links.config(), channel, links.nonce(), this);
            decoder = new PeerFrameDecoder(handshake);
            channel.pipeline().addLast(decoder, PeerExceptionHandler.INSTANCE);
            deadline = links.executorOf(channel)
                    .schedule(
                            () -> handshake.broken("handshake timed out"),
                            TimeUnit.SECONDS.toNanos(PeerHandshake.SECONDS_MAX));
        }

        @Override
        public void proved(String peer, long peerBoot, boolean isProbe, ResumePosition point) {
            deadline.cancel();
            if (isProbe) {
                handshake.welcome(ResumePosition.NONE);
            } else {
                links.accepted(
                        new AuthenticatedConnection(channel, decoder, new NodeName(peer), peerBoot), point, handshake);
            }
        }

        @Override
        public void refused(String peer, PeerRefusal reason) {
            deadline.cancel();
            links.refused(peer, reason);
            decoder.stop();
            channel.close();
        }

        @Override
        public void failed(String reason) {
            deadline.cancel();
            LOG.debug("no handshake with {}: {}", channel.remoteAddress(), reason);
            decoder.stop();
            channel.close();
        }
    }
}
