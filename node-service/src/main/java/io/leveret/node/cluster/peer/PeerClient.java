package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.EventLoops;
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
 * Makes the connections to the peers whose names sort after this node's. There is one attempt at a time for each peer,
 * repeated with back-off while the peer is a member. Owned by one executor.
 */
final class PeerClient {
    private static final Logger LOG = LoggerFactory.getLogger(PeerClient.class);
    private static final int CONNECT_MILLIS_MAX = 2_000;
    /** A peer that restarts is back within seconds, and its queues wait for the link. */
    private static final long BACK_OFF_MILLIS_MIN = 50;

    private static final long BACK_OFF_MILLIS_MAX = 1_000;
    /** A name server that does not answer blocks a thread for some seconds. */
    private static final int LOOK_UP_THREADS = 4;

    private static final int LOOK_UPS_WAITING_MAX = 100;

    private final PeerLinks links;
    private final SerialExecutor executor;
    private final Map<NodeName, Target> targets = new HashMap<>();
    /** Of all members, also of those that call this node. */
    private volatile Map<NodeName, InetSocketAddress> addresses = Map.of();

    private final WorkerPool lookUps = new WorkerPool("peer-names", LOOK_UP_THREADS, LOOK_UPS_WAITING_MAX);
    private boolean isClosed;

    PeerClient(PeerLinks links, SerialExecutor executor) {
        this.links = links;
        this.executor = executor;
    }

    /** @param members an unresolved address is looked up for each attempt, because containers change their addresses */
    void members(Map<NodeName, InetSocketAddress> members) {
        Map<NodeName, InetSocketAddress> copy = Map.copyOf(members);
        addresses = copy;
        executor.run(() -> {
            targets.entrySet().removeIf(entry -> {
                boolean isGone = !copy.containsKey(entry.getKey());
                if (isGone) {
                    entry.getValue().forget();
                }
                return isGone;
            });
            copy.forEach((name, address) -> {
                if (links.config().self().compareTo(name) < 0) {
                    targets.computeIfAbsent(name, Target::new).at(address);
                }
            });
        });
    }

    void close() {
        executor.run(() -> {
            isClosed = true;
            targets.values().forEach(Target::forget);
            targets.clear();
        });
        lookUps.close();
    }

    /** Takes the result of a call. One method is called once, on any thread. */
    private interface ConnectCallback {
        void proved(AuthenticatedConnection connection, ResumePosition point);

        void refused(String peer, PeerRefusal reason);

        void failed(String reason);
    }

    void probe(InetSocketAddress address, Consumer<PeerProbeResult> result) {
        new OutboundConnection(address, "", new ConnectCallback() {
            @Override
            public void proved(AuthenticatedConnection connection, ResumePosition point) {
                result.accept(new PeerProbeResult.Accepted(connection.peer()));
            }

            @Override
            public void refused(String peer, PeerRefusal reason) {
                result.accept(new PeerProbeResult.Refused(peer.isEmpty() ? address.toString() : peer, reason));
            }

            @Override
            public void failed(String reason) {
                result.accept(new PeerProbeResult.Unreachable(reason));
            }
        });
    }

    /** What became of a connection that was closed as soon as it was open. */
    enum ConnectProbeResult {
        ANSWERED,
        /** The machine says that nobody listens on the port. */
        REFUSED,
        /** Nobody answered, or the address is not known. */
        UNKNOWN
    }

    /** Tries whether somebody listens on the port of a member. @param result is called once, on any thread */
    void knock(NodeName member, Consumer<ConnectProbeResult> result) {
        InetSocketAddress address = addresses.get(member);
        if (address == null) {
            result.accept(ConnectProbeResult.UNKNOWN);
            return;
        }
        resolve(
                address,
                found -> connect(found, links.loops().group(), connected -> {
                    Throwable failure = connected.cause();
                    connected.channel().close();
                    boolean isRefused =
                            failure instanceof ConnectException && !(failure instanceof ConnectTimeoutException);
                    result.accept(
                            failure == null
                                    ? ConnectProbeResult.ANSWERED
                                    : isRefused ? ConnectProbeResult.REFUSED : ConnectProbeResult.UNKNOWN);
                }),
                failure -> result.accept(ConnectProbeResult.UNKNOWN));
    }

    private void resolve(InetSocketAddress named, Consumer<InetSocketAddress> then, Consumer<String> otherwise) {
        if (!named.isUnresolved()) {
            then.accept(named);
            return;
        }
        try {
            lookUps.execute(() -> {
                InetSocketAddress found = new InetSocketAddress(named.getHostString(), named.getPort());
                if (found.isUnresolved()) {
                    otherwise.accept("cannot resolve host " + named.getHostString());
                } else {
                    then.accept(found);
                }
            });
        } catch (RejectedExecutionException e) {
            otherwise.accept("too many pending DNS lookups");
        }
    }

    private static void connect(InetSocketAddress address, EventLoopGroup loops, ChannelFutureListener then) {
        new Bootstrap()
                .group(loops)
                .channel(EventLoops.clientChannelType())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                .option(ChannelOption.AUTO_READ, false)
                .handler(new ChannelInboundHandlerAdapter())
                .connect(address)
                .addListener(then);
    }

    /** A connection attempt, to the end of the handshake. */
    private final class OutboundConnection implements PeerHandshake.Callback {
        private final ConnectCallback then;
        private final String expected;
        private @Nullable Cancellable deadline;
        private @Nullable Channel channel;
        private @Nullable PeerFrameDecoder decoder;

        OutboundConnection(InetSocketAddress address, String expected, ConnectCallback then) {
            this.expected = expected;
            this.then = then;
            resolve(
                    address,
                    found -> connect(found, links.groupFor(expected), connected -> {
                        if (connected.isSuccess()) {
                            begin(connected.channel(), found);
                        } else {
                            then.failed(String.valueOf(connected.cause().getMessage()));
                        }
                    }),
                    then::failed);
        }

        private void begin(Channel connected, InetSocketAddress address) {
            channel = connected;
            PeerTls tls = links.config().tls();
            if (tls != null) {
                tls.calling(connected, address).handshakeFuture().addListener(done -> {
                    if (!done.isSuccess()) {
                        links.tlsFailed(expected, done.cause());
                    }
                });
            }
            PeerHandshake handshake = PeerHandshake.calling(links.config(), connected, links.nonce(), this, expected);
            PeerFrameDecoder made = new PeerFrameDecoder(handshake);
            decoder = made;
            connected.pipeline().addLast(made, PeerExceptionHandler.INSTANCE);
            deadline = links.executorOf(connected)
                    .schedule(
                            () -> handshake.broken("handshake timed out"),
                            TimeUnit.SECONDS.toNanos(PeerHandshake.SECONDS_MAX));
            connected.config().setAutoRead(true);
        }

        @Override
        public ResumePosition pointOf(String peer, long peerBoot) {
            return channel == null ? ResumePosition.NONE : links.pointOf(new NodeName(peer), peerBoot, channel);
        }

        @Override
        public void proved(String peer, long peerBoot, boolean isProbe, ResumePosition point) {
            if (channel == null || decoder == null) {
                throw new IllegalStateException("a handshake without a connection");
            }
            if (isProbe) {
                hangUp();
            } else if (deadline != null) {
                deadline.cancel();
            }
            then.proved(new AuthenticatedConnection(channel, decoder, new NodeName(peer), peerBoot), point);
        }

        @Override
        public void refused(String peer, PeerRefusal reason) {
            hangUp();
            then.refused(peer, reason);
        }

        @Override
        public void failed(String reason) {
            hangUp();
            then.failed(reason);
        }

        private void hangUp() {
            if (deadline != null) {
                deadline.cancel();
            }
            if (decoder != null) {
                decoder.stop();
            }
            if (channel != null) {
                channel.close();
            }
        }
    }

    /** A peer to which this node makes the connection. Owned by the client's executor. */
    private final class Target {
        private final NodeName name;
        private @Nullable InetSocketAddress address;
        private boolean isBusy;
        private boolean isForgotten;
        private long backOffMillis = BACK_OFF_MILLIS_MIN;
        private @Nullable Cancellable retry;

        Target(NodeName name) {
            this.name = name;
        }

        void at(InetSocketAddress current) {
            boolean isNew = !current.equals(address);
            address = current;
            if (isNew && retry != null) {
                retry.cancel();
                retry = null;
                backOffMillis = BACK_OFF_MILLIS_MIN;
            }
            if (!isBusy && retry == null) {
                call();
            }
        }

        void forget() {
            isForgotten = true;
            if (retry != null) {
                retry.cancel();
            }
        }

        private void call() {
            retry = null;
            InetSocketAddress to = address;
            if (isForgotten || isClosed || isBusy || to == null) {
                return;
            }
            isBusy = true;
            new OutboundConnection(to, name.value(), new TargetCallback());
        }

        private void again(String reason) {
            isBusy = false;
            if (isForgotten || isClosed) {
                return;
            }
            LOG.debug("reconnecting to {} in {} ms: {}", name, backOffMillis, reason);
            long jitter = links.randomness().below(backOffMillis / 2 + 1);
            retry = executor.schedule(this::call, TimeUnit.MILLISECONDS.toNanos(backOffMillis + jitter));
            backOffMillis = Math.min(2 * backOffMillis, BACK_OFF_MILLIS_MAX);
        }

        private void connected(Channel channel) {
            backOffMillis = BACK_OFF_MILLIS_MIN;
            channel.closeFuture().addListener(closed -> executor.run(() -> again("connection closed")));
        }

        private final class TargetCallback implements ConnectCallback {
            @Override
            public void proved(AuthenticatedConnection connection, ResumePosition point) {
                links.welcomed(connection, point);
                executor.run(() -> connected(connection.channel()));
            }

            @Override
            public void refused(String peer, PeerRefusal reason) {
                links.refused(name.value(), reason);
                executor.run(() -> again(reason.text()));
            }

            @Override
            public void failed(String reason) {
                executor.run(() -> again(reason));
            }
        }
    }
}
