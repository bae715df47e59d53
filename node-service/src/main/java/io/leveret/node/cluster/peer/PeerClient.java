package io.leveret.node.cluster.peer;

import io.leveret.model.Backoff;
import io.leveret.model.NodeName;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.PeerHosts;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.runtime.WorkerPool;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoopGroup;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects to the peers whose names sort after this node's. Makes one attempt at a time per peer, and retries with
 * backoff as long as the peer is a member. Owned by one executor.
 */
final class PeerClient {
    private static final Logger LOG = LoggerFactory.getLogger(PeerClient.class);
    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
    /** Reconnect backoff. Short, because a restarting peer is back within seconds and queues wait for it. */
    private static final Backoff BACKOFF_MILLIS = new Backoff(50, 1_000);
    /** Number of DNS threads. There are several because an unresponsive name server blocks one for seconds. */
    private static final int RESOLVER_THREADS = 4;

    private static final int MAX_PENDING_LOOKUPS = 100;

    private final PeerLinks links;
    private final SerialExecutor executor;
    private final Map<NodeName, Target> targets = new HashMap<>();
    /** Addresses of all members, including those that connect to this node. */
    private volatile Map<NodeName, InetSocketAddress> addresses = Map.of();

    private final WorkerPool resolverPool = new WorkerPool("peer-names", RESOLVER_THREADS, MAX_PENDING_LOOKUPS);
    private boolean isClosed;

    PeerClient(PeerLinks links, SerialExecutor executor) {
        this.links = links;
        this.executor = executor;
    }

    /** @param members unresolved addresses are resolved on each attempt, because container addresses change */
    void setMembers(Map<NodeName, InetSocketAddress> members) {
        Map<NodeName, InetSocketAddress> copy = Map.copyOf(members);
        addresses = copy;
        executor.run(() -> {
            targets.entrySet().removeIf(entry -> {
                boolean isRemoved = !copy.containsKey(entry.getKey());
                if (isRemoved) {
                    entry.getValue().cancel();
                }
                return isRemoved;
            });
            copy.forEach((name, address) -> {
                if (links.config().self().compareTo(name) < 0) {
                    targets.computeIfAbsent(name, Target::new).updateAddress(address);
                }
            });
        });
    }

    void close() {
        executor.run(() -> {
            isClosed = true;
            targets.values().forEach(Target::cancel);
            targets.clear();
        });
        resolverPool.close();
    }

    /** Receives the result of a connection attempt. Exactly one method is called, once, from an arbitrary thread. */
    interface ConnectCallback {
        void onAuthenticated(AuthenticatedConnection connection, ResumePosition position);

        void onRefused(String peer, PeerRefusal reason);

        void onFailed(String reason);
    }

    void probe(InetSocketAddress address, ConnectCallback callback) {
        new OutboundConnection(address, "", callback);
    }

    /** Result of a TCP probe, which connects and immediately disconnects. */
    enum PortStatus {
        CONNECTED,
        /** The host reported that nothing is listening on the port. */
        REFUSED,
        /** The host did not respond, or its address is unknown. */
        UNKNOWN
    }

    /** Checks whether anything listens on a member's port. The callback runs once, on an arbitrary thread. */
    void probePort(NodeName member, Consumer<PortStatus> callback) {
        InetSocketAddress address = addresses.get(member);
        if (address == null) {
            callback.accept(PortStatus.UNKNOWN);
            return;
        }
        resolve(
                address,
                resolved -> connect(resolved, links.loops().group(), future -> {
                    Throwable failure = future.cause();
                    future.channel().close();
                    boolean isRefused =
                            failure instanceof ConnectException && !(failure instanceof ConnectTimeoutException);
                    callback.accept(
                            failure == null
                                    ? PortStatus.CONNECTED
                                    : isRefused ? PortStatus.REFUSED : PortStatus.UNKNOWN);
                }),
                failure -> callback.accept(PortStatus.UNKNOWN));
    }

    private void resolve(InetSocketAddress address, Consumer<InetSocketAddress> onSuccess, Consumer<String> onFailure) {
        if (!address.isUnresolved()) {
            onSuccess.accept(address);
            return;
        }
        try {
            resolverPool.execute(() -> {
                InetSocketAddress resolved = PeerHosts.resolve(address.getHostString(), address.getPort());
                if (resolved.isUnresolved()) {
                    onFailure.accept("cannot resolve host " + address.getHostString());
                } else {
                    onSuccess.accept(resolved);
                }
            });
        } catch (RejectedExecutionException e) {
            onFailure.accept("too many pending DNS lookups");
        }
    }

    private static void connect(InetSocketAddress address, EventLoopGroup loops, ChannelFutureListener listener) {
        new Bootstrap()
                .group(loops)
                .channel(EventLoops.clientChannelType())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .option(ChannelOption.AUTO_READ, false)
                .handler(new ChannelInboundHandlerAdapter())
                .connect(address)
                .addListener(listener);
    }

    /** A connection attempt, up to the end of the handshake. */
    private final class OutboundConnection implements PeerHandshake.Callback {
        private final ConnectCallback callback;
        private final String expectedPeer;
        private @Nullable Cancellable timeout;
        private @Nullable Channel channel;
        private @Nullable PeerFrameDecoder decoder;

        OutboundConnection(InetSocketAddress address, String expectedPeer, ConnectCallback callback) {
            this.expectedPeer = expectedPeer;
            this.callback = callback;
            resolve(
                    address,
                    resolved -> connect(resolved, links.groupFor(expectedPeer), future -> {
                        if (future.isSuccess()) {
                            startHandshake(future.channel(), resolved);
                        } else {
                            callback.onFailed(String.valueOf(future.cause().getMessage()));
                        }
                    }),
                    callback::onFailed);
        }

        private void startHandshake(Channel socket, InetSocketAddress address) {
            channel = socket;
            PeerTls tls = links.config().tls();
            if (tls != null) {
                tls.addClientHandler(socket, address).handshakeFuture().addListener(future -> {
                    if (!future.isSuccess()) {
                        links.onTlsFailure(expectedPeer, future.cause());
                    }
                });
            }
            PeerHandshake handshake =
                    PeerHandshake.forInitiator(links.config(), socket, links.newNonce(), this, expectedPeer);
            PeerFrameDecoder frameDecoder = new PeerFrameDecoder(handshake);
            decoder = frameDecoder;
            socket.pipeline().addLast(frameDecoder, PeerExceptionHandler.INSTANCE);
            timeout = links.executorOf(socket)
                    .schedule(
                            () -> handshake.onProtocolError("handshake timed out"),
                            TimeUnit.SECONDS.toNanos(PeerHandshake.TIMEOUT_SECONDS));
            socket.config().setAutoRead(true);
        }

        @Override
        public ResumePosition prepareResume(String peer, long peerBoot) {
            return channel == null ? ResumePosition.NONE : links.prepareResume(new NodeName(peer), peerBoot, channel);
        }

        @Override
        public void onAuthenticated(String peer, long peerBoot, boolean isProbe, ResumePosition position) {
            if (channel == null || decoder == null) {
                throw new IllegalStateException("a handshake without a connection");
            }
            if (isProbe) {
                disconnect();
            } else if (timeout != null) {
                timeout.cancel();
            }
            callback.onAuthenticated(
                    new AuthenticatedConnection(channel, decoder, new NodeName(peer), peerBoot), position);
        }

        @Override
        public void onRefused(String peer, PeerRefusal reason) {
            disconnect();
            callback.onRefused(peer, reason);
        }

        @Override
        public void onFailed(String reason) {
            disconnect();
            callback.onFailed(reason);
        }

        private void disconnect() {
            if (timeout != null) {
                timeout.cancel();
            }
            if (decoder != null) {
                decoder.stop();
            }
            if (channel != null) {
                channel.close();
            }
        }
    }

    /** A peer that this node connects to. Owned by the client's executor. */
    private final class Target {
        private final NodeName name;
        private @Nullable InetSocketAddress address;
        private boolean isActive;
        private boolean isCancelled;
        private long retries;
        private @Nullable Cancellable retryTimer;

        Target(NodeName name) {
            this.name = name;
        }

        void updateAddress(InetSocketAddress newAddress) {
            boolean hasChanged = !newAddress.equals(address);
            address = newAddress;
            if (hasChanged && retryTimer != null) {
                retryTimer.cancel();
                retryTimer = null;
                retries = 0;
            }
            if (!isActive && retryTimer == null) {
                startAttempt();
            }
        }

        void cancel() {
            isCancelled = true;
            if (retryTimer != null) {
                retryTimer.cancel();
            }
        }

        private void startAttempt() {
            retryTimer = null;
            InetSocketAddress remote = address;
            if (isCancelled || isClosed || isActive || remote == null) {
                return;
            }
            isActive = true;
            new OutboundConnection(remote, name.value(), new TargetCallback());
        }

        private void scheduleReconnect(String reason) {
            isActive = false;
            if (isCancelled || isClosed) {
                return;
            }
            long backoffMillis = BACKOFF_MILLIS.delay(retries++);
            LOG.debug("reconnecting to {} in {} ms: {}", name, backoffMillis, reason);
            long jitter = links.randomness().nextLongBelow(backoffMillis / 2 + 1);
            retryTimer = executor.schedule(this::startAttempt, TimeUnit.MILLISECONDS.toNanos(backoffMillis + jitter));
        }

        private void onConnected(Channel channel) {
            retries = 0;
            channel.closeFuture().addListener(closed -> executor.run(() -> scheduleReconnect("connection closed")));
        }

        private final class TargetCallback implements ConnectCallback {
            @Override
            public void onAuthenticated(AuthenticatedConnection connection, ResumePosition position) {
                links.onOutboundAuthenticated(connection, position);
                executor.run(() -> onConnected(connection.channel()));
            }

            @Override
            public void onRefused(String peer, PeerRefusal reason) {
                links.onRefused(name.value(), reason);
                executor.run(() -> scheduleReconnect(reason.text()));
            }

            @Override
            public void onFailed(String reason) {
                executor.run(() -> scheduleReconnect(reason));
            }
        }
    }
}
