package io.leveret.node.clients;

import io.leveret.model.server.ConditionLog;
import io.leveret.node.runtime.ListenException;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the client ports while this node refuses clients, because many load balancers check only whether a port
 * accepts connections. Existing connections are not affected. A port that cannot be bound again is retried every
 * second. Thread-safe, and never blocks.
 */
public final class ClientListeners {
    private static final Logger LOG = LoggerFactory.getLogger(ClientListeners.class);
    private static final long RETRY_SECONDS = 1;

    /** A reason to keep the ports closed. They reopen when no reason remains. */
    public enum Suspension {
        OPERATOR("an operator has suspended them"),
        MAINTENANCE("this node is drained: run revive to open them"),
        PAUSE("this node is paused"),
        SHUTDOWN("this node is stopping");

        private final String description;

        Suspension(String description) {
            this.description = description;
        }
    }

    private final AcceptLimit acceptLimit = AcceptLimit.ofProcess();
    private final Set<Suspension> suspensions = ConcurrentHashMap.newKeySet();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    public AcceptLimit acceptLimit() {
        return acceptLimit;
    }

    /** Takes ownership of a channel that {@code bootstrap} has bound to the configured {@code address}. */
    void add(ClientProtocol protocol, InetSocketAddress address, ServerBootstrap bootstrap, Channel channel) {
        Listener listener = new Listener(protocol, address, bootstrap, channel);
        acceptLimit.add(channel);
        listeners.add(listener);
        listener.update();
    }

    /** Adds or removes a reason to keep the ports closed. Completes like {@link #whenUpdated}. */
    public CompletionStage<?> setSuspended(Suspension suspension, boolean isSuspended) {
        boolean hasChanged = isSuspended ? suspensions.add(suspension) : suspensions.remove(suspension);
        if (hasChanged && isSuspended && !listeners.isEmpty()) {
            LOG.info("closing the client ports, because {}", suspension.description);
            if (suspension == Suspension.OPERATOR) {
                LOG.warn(
                        "{} listeners are suspended: run resume_listeners to accept connections again",
                        protocolNames());
            }
        }
        return whenUpdated();
    }

    private String protocolNames() {
        return listeners.stream()
                .map(listener -> listener.protocol.names().logName())
                .distinct()
                .collect(Collectors.joining(" and "));
    }

    /**
     * Completes once all ports are closed or open, as the suspensions require. Fails with {@link ListenException} if
     * the port of a required protocol cannot be bound.
     */
    public CompletionStage<?> whenUpdated() {
        return CompletableFuture.allOf(listeners.stream().map(Listener::update).toArray(CompletableFuture[]::new));
    }

    /** Whether clients may be refused, because the ports are suspended or one has not been reopened yet. */
    public boolean isSuspended() {
        return listeners.stream().anyMatch(listener -> !listener.isOpen() && !listener.isDispensable());
    }

    /** Returns the configured addresses of the listeners that accept connections. */
    public List<InetSocketAddress> openAddresses() {
        return listeners.stream()
                .filter(Listener::isOpen)
                .map(listener -> listener.configured)
                .toList();
    }

    private final class Listener {
        private final ClientProtocol protocol;
        private final InetSocketAddress configured;
        /** Differs from the configured address if that has port 0. */
        private final InetSocketAddress bound;

        private final ServerBootstrap bootstrap;
        private final AtomicBoolean isRetryScheduled = new AtomicBoolean();
        private final ConditionLog bindFailure = new ConditionLog(LOG);
        private volatile @Nullable Channel channel;
        private volatile boolean hasBindFailed;
        private CompletableFuture<Boolean> lastUpdate = CompletableFuture.completedFuture(true);

        Listener(ClientProtocol protocol, InetSocketAddress configured, ServerBootstrap bootstrap, Channel channel) {
            this.protocol = protocol;
            this.configured = configured;
            this.bound = new InetSocketAddress(
                    configured.getAddress(), ((InetSocketAddress) channel.localAddress()).getPort());
            this.bootstrap = bootstrap;
            this.channel = channel;
        }

        boolean isOpen() {
            return suspensions.isEmpty() && channel != null;
        }

        /** Whether the node serves clients without this port, as it would if the port had been taken at startup. */
        boolean isDispensable() {
            return suspensions.isEmpty() && hasBindFailed && protocol.isOptional();
        }

        /** Opens or closes the port. Updates are chained, so that a bind never overtakes the preceding close. */
        synchronized CompletableFuture<Boolean> update() {
            lastUpdate = lastUpdate
                    .exceptionally(failure -> false)
                    .thenCompose(ignored -> suspensions.isEmpty() ? open() : close());
            return lastUpdate;
        }

        private CompletableFuture<Boolean> close() {
            Channel current = channel;
            hasBindFailed = false;
            if (current == null) {
                return CompletableFuture.completedFuture(true);
            }
            channel = null;
            acceptLimit.remove(current);
            CompletableFuture<Boolean> closed = new CompletableFuture<>();
            current.close().addListener(result -> closed.complete(true));
            return closed;
        }

        private CompletableFuture<Boolean> open() {
            if (channel != null) {
                return CompletableFuture.completedFuture(true);
            }
            CompletableFuture<Boolean> opened = new CompletableFuture<>();
            ChannelFutureListener onBind = result -> {
                if (result.isSuccess()) {
                    onBound(result.channel());
                    opened.complete(true);
                } else {
                    onBindFailed(result.cause(), opened);
                }
            };
            bootstrap.bind(bound).addListener(onBind);
            return opened;
        }

        private void onBound(Channel newChannel) {
            acceptLimit.add(newChannel);
            channel = newChannel;
            hasBindFailed = false;
            bindFailure.reset();
            LOG.info("listening for {} on port {} again", protocol.names().logName(), bound.getPort());
        }

        private void onBindFailed(Throwable cause, CompletableFuture<Boolean> opened) {
            ListenException error = new ListenException(
                    protocol.names().logName(),
                    bound,
                    cause,
                    "Check that no other process uses the port. The node tries again every second");
            bindFailure.report("{}", error.getMessage());
            hasBindFailed = true;
            if (isRetryScheduled.compareAndSet(false, true)) {
                bootstrap.config().group().schedule(this::retry, RETRY_SECONDS, TimeUnit.SECONDS);
            }
            if (protocol.isOptional()) {
                opened.complete(false);
            } else {
                opened.completeExceptionally(error);
            }
        }

        private void retry() {
            isRetryScheduled.set(false);
            update();
        }
    }
}
