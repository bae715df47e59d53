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

/** Accepts connections from the peers whose names sort before this node's, and responds to probes. */
final class PeerServer {
    private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);

    private final PeerLinks links;
    private @Nullable Channel serverChannel;

    PeerServer(PeerLinks links) {
        this.links = links;
    }

    int start() {
        InetSocketAddress address = links.config().listenAddress();
        var bindFuture = new ServerBootstrap()
                .group(links.loops().group())
                .channel(EventLoops.serverChannelType())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        PeerTls tls = links.config().tls();
                        if (tls != null) {
                            tls.addServerHandler(channel);
                        }
                        new InboundConnection(channel);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bindFuture.isSuccess()) {
            throw new ListenException("inter-node", address, bindFuture.cause());
        }
        serverChannel = bindFuture.channel();
        return ((InetSocketAddress) serverChannel.localAddress()).getPort();
    }

    void close() {
        if (serverChannel != null) {
            serverChannel.close();
        }
    }

    /** An inbound connection during its handshake. */
    private final class InboundConnection implements PeerHandshake.Callback {
        private final Channel channel;
        private final PeerHandshake handshake;
        private final PeerFrameDecoder decoder;
        private final Cancellable handshakeTimeout;

        InboundConnection(Channel channel) {
            this.channel = channel;
            handshake = PeerHandshake.forAcceptor(links.config(), channel, links.newNonce(), this);
            decoder = new PeerFrameDecoder(handshake);
            channel.pipeline().addLast(decoder, PeerExceptionHandler.INSTANCE);
            handshakeTimeout = links.executorOf(channel)
                    .schedule(
                            () -> handshake.onProtocolError("handshake timed out"),
                            TimeUnit.SECONDS.toNanos(PeerHandshake.TIMEOUT_SECONDS));
        }

        @Override
        public void onAuthenticated(String peer, long peerBoot, boolean isProbe, ResumePosition position) {
            handshakeTimeout.cancel();
            if (isProbe) {
                handshake.sendWelcome(ResumePosition.NONE);
            } else {
                links.onInboundAuthenticated(
                        new AuthenticatedConnection(channel, decoder, new NodeName(peer), peerBoot),
                        position,
                        handshake);
            }
        }

        @Override
        public void onRefused(String peer, PeerRefusal reason) {
            handshakeTimeout.cancel();
            links.onRefused(peer, reason);
            decoder.stop();
            channel.close();
        }

        @Override
        public void onFailed(String reason) {
            handshakeTimeout.cancel();
            LOG.debug("no handshake with {}: {}", channel.remoteAddress(), reason);
            decoder.stop();
            channel.close();
        }
    }
}
