package io.leveret.node.bridge;

import io.leveret.node.amqp.client.ClientException;
import io.leveret.node.amqp.client.ClientSettings;
import io.leveret.node.amqp.client.RemoteBrokerConnection;
import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.NodeClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A pool of connections to remote brokers. Sources and targets with the same address and connection name share
 * connections, because a migration may run thousands of bridges. Thread-safe; opening a connection blocks.
 */
public final class RemoteConnections {
    /** Channels reserved per bridge source or target: one for messages, and a temporary one for declarations. */
    private static final int CHANNELS_PER_LEASE = 2;

    private final int maxMessageBytes;
    private final NodeClock clock;
    private final Map<Key, List<SharedConnection>> pool = new HashMap<>();

    RemoteConnections(int maxMessageBytes, NodeClock clock) {
        this.maxMessageBytes = maxMessageBytes;
        this.clock = clock;
    }

    private record Key(BrokerAddress address, String name) {}

    /** Identifies one of this node's connections in a remote broker's connection list. */
    public record Endpoint(String vhost, String user, int port) {}

    /** A connection that is open, or is being opened by its first user. Guarded by {@link #pool}. */
    private static final class SharedConnection {
        final Key key;
        final ClientSettings settings;
        final CompletableFuture<RemoteBrokerConnection> connection = new CompletableFuture<>();
        /** Number of sources and targets that use this connection or are waiting for it. */
        int refCount;

        int leaseCount;

        SharedConnection(Key key, ClientSettings settings) {
            this.key = key;
            this.settings = settings;
        }

        @Nullable
        RemoteBrokerConnection connectionOrNull() {
            return connection.isCompletedExceptionally() ? null : connection.getNow(null);
        }

        /** Returns whether the connection may have free channels. The limit is unknown until the handshake ends. */
        boolean mayHaveCapacity() {
            RemoteBrokerConnection established = connectionOrNull();
            return established == null
                    ? !connection.isDone()
                    : established.isOpen() && leaseCount < Math.max(1, established.channelMax() / CHANNELS_PER_LEASE);
        }
    }

    /** A reservation on a shared connection, held by one source or target. */
    final class Lease implements AutoCloseable {
        private final SharedConnection shared;
        private final RemoteBrokerConnection connection;

        private Lease(SharedConnection shared, RemoteBrokerConnection connection) {
            this.shared = shared;
            this.connection = connection;
        }

        RemoteBrokerConnection connection() {
            return connection;
        }

        /** Releases the lease, and closes the connection if it is now unused. Close all channels first. */
        @Override
        public void close() {
            synchronized (pool) {
                shared.leaseCount--;
            }
            release(shared);
        }
    }

    /** Leases a connection, opening one if needed. The remote broker displays {@code name} as the connection name. */
    Lease acquire(BrokerAddress address, String name) throws BridgeException {
        Key key = new Key(address, name);
        while (true) {
            SharedConnection shared = retain(key);
            try {
                RemoteBrokerConnection connection = await(shared.connection);
                synchronized (pool) {
                    // A broken connection is returned rather than retried, so that opening a channel reports the cause.
                    if (shared.mayHaveCapacity() || !connection.isOpen()) {
                        shared.leaseCount++;
                        return new Lease(shared, connection);
                    }
                }
            } catch (BridgeException e) {
                release(shared);
                throw e;
            }
            release(shared);
        }
    }

    private SharedConnection retain(Key key) throws BridgeException {
        SharedConnection shared = new SharedConnection(key, settings(key.address()));
        synchronized (pool) {
            List<SharedConnection> candidates = pool.computeIfAbsent(key, ignored -> new ArrayList<>());
            for (SharedConnection connection : candidates) {
                if (connection.mayHaveCapacity()) {
                    connection.refCount++;
                    return connection;
                }
            }
            shared.refCount++;
            candidates.add(shared);
        }
        try {
            shared.connection.complete(
                    RemoteBrokerConnection.open(shared.settings, key.name(), maxMessageBytes, clock));
        } catch (ClientException e) {
            shared.connection.completeExceptionally(e);
        } finally {
            // Unblock waiting threads after an unexpected error. This has no effect if the future is already complete.
            shared.connection.completeExceptionally(
                    new IllegalStateException("unexpected error while connecting: see the node's log"));
        }
        return shared;
    }

    private static ClientSettings settings(BrokerAddress address) throws BridgeException {
        try {
            return address.settings();
        } catch (BrokerAddress.InvalidAddressException e) {
            throw new BridgeException("the URI " + e.getMessage());
        }
    }

    private static RemoteBrokerConnection await(CompletableFuture<RemoteBrokerConnection> connection)
            throws BridgeException {
        try {
            return connection.get();
        } catch (ExecutionException e) {
            throw new BridgeException(
                    e.getCause() instanceof ClientException cause ? cause.reason() : String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Interruption.restore();
            throw new BridgeException("this node is stopping");
        }
    }

    private void release(SharedConnection shared) {
        synchronized (pool) {
            if (--shared.refCount > 0) {
                return;
            }
            pool.computeIfPresent(shared.key, (key, list) -> list.remove(shared) && list.isEmpty() ? null : list);
        }
        RemoteBrokerConnection unused = shared.connectionOrNull();
        if (unused != null) {
            unused.close();
        }
    }

    /** Returns the open connections whose names start with the given prefix. */
    public List<Endpoint> endpoints(String namePrefix) {
        List<Endpoint> endpoints = new ArrayList<>();
        synchronized (pool) {
            for (SharedConnection shared :
                    pool.values().stream().flatMap(List::stream).toList()) {
                RemoteBrokerConnection established = shared.connectionOrNull();
                if (established != null
                        && established.isOpen()
                        && shared.key.name().startsWith(namePrefix)) {
                    endpoints.add(
                            new Endpoint(shared.settings.vhost(), shared.settings.user(), established.localPort()));
                }
            }
        }
        return endpoints;
    }
}
