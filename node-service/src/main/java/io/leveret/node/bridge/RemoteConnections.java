package io.leveret.node.bridge;

import io.leveret.node.amqp.client.ClientConnection;
import io.leveret.node.amqp.client.ClientException;
import io.leveret.node.amqp.client.ClientSettings;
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
 * The connections to other brokers. Ends with the same address and connection name share them, because a migration has
 * thousands of ends. Any thread; opening a connection blocks.
 */
public final class RemoteConnections {
    /** Each end has a channel, and another one for a moment when it declares something. */
    private static final int CHANNELS_PER_LEASE = 2;

    private final int maxMessageBytes;
    private final NodeClock clock;
    private final Map<Key, List<SharedConnection>> connectionsByKey = new HashMap<>();

    RemoteConnections(int maxMessageBytes, NodeClock clock) {
        this.maxMessageBytes = maxMessageBytes;
        this.clock = clock;
    }

    private record Key(BrokerAddress address, String name) {}

    /** By this, another broker's list of connections can be told from this node's own. */
    public record Endpoint(String vhost, String user, int port) {}

    /** A connection that is open, or is being opened by the first that wants it. Guarded by {@link #acquire}. */
    private static final class SharedConnection {
        final Key key;
        final ClientSettings settings;
        final CompletableFuture<ClientConnection> connection = new CompletableFuture<>();
        /** The ends that use it, or wait for it. */
        int referenceCount;

        int leaseCount;

        SharedConnection(Key key, ClientSettings settings) {
            this.key = key;
            this.settings = settings;
        }

        @Nullable
        ClientConnection connectionOrNull() {
            return connection.isCompletedExceptionally() ? null : connection.getNow(null);
        }

        /** The limit of channels is known only after the handshake. */
        boolean mayHaveCapacity() {
            ClientConnection established = connectionOrNull();
            return established == null
                    ? !connection.isDone()
                    : established.isOpen() && leaseCount < Math.max(1, established.maxChannel() / CHANNELS_PER_LEASE);
        }
    }

    /** A part of a connection. */
    final class Lease implements AutoCloseable {
        private final SharedConnection shared;
        private final ClientConnection connection;

        private Lease(SharedConnection shared, ClientConnection connection) {
            this.shared = shared;
            this.connection = connection;
        }

        ClientConnection connection() {
            return connection;
        }

        /** Closes the connection if nobody shares it. The channels must be closed before. */
        @Override
        public void close() {
            synchronized (connectionsByKey) {
                shared.leaseCount--;
            }
            release(shared);
        }
    }

    /** @param name what the other broker shows as the name of the connection */
    Lease acquire(BrokerAddress address, String name) throws BridgeException {
        Key key = new Key(address, name);
        while (true) {
            SharedConnection shared = retain(key);
            try {
                ClientConnection connection = await(shared.connection);
                synchronized (connectionsByKey) {
                    // A connection that has broken is not tried again here: its channels say why.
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
        synchronized (connectionsByKey) {
            List<SharedConnection> candidates = connectionsByKey.computeIfAbsent(key, ignored -> new ArrayList<>());
            for (SharedConnection connection : candidates) {
                if (connection.mayHaveCapacity()) {
                    connection.referenceCount++;
                    return connection;
                }
            }
            shared.referenceCount++;
            candidates.add(shared);
        }
        try {
            shared.connection.complete(ClientConnection.open(shared.settings, key.name(), maxMessageBytes, clock));
        } catch (ClientException e) {
            shared.connection.completeExceptionally(e);
        } finally {
            // After an error those that share it must not wait for ever.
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

    private static ClientConnection await(CompletableFuture<ClientConnection> connection) throws BridgeException {
        try {
            return connection.get();
        } catch (ExecutionException e) {
            throw new BridgeException(
                    e.getCause() instanceof ClientException clientError
                            ? clientError.reason()
                            : String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Interruption.restore();
            throw new BridgeException("this node is stopping");
        }
    }

    private void release(SharedConnection shared) {
        synchronized (connectionsByKey) {
            if (--shared.referenceCount > 0) {
                return;
            }
            connectionsByKey.computeIfPresent(
                    shared.key,
                    (key, candidates) -> candidates.remove(shared) && candidates.isEmpty() ? null : candidates);
        }
        ClientConnection unused = shared.connectionOrNull();
        if (unused != null) {
            unused.close();
        }
    }

    /** The open connections whose names begin with this. */
    public List<Endpoint> endpoints(String namePrefix) {
        List<Endpoint> endpoints = new ArrayList<>();
        synchronized (connectionsByKey) {
            for (SharedConnection connection :
                    connectionsByKey.values().stream().flatMap(List::stream).toList()) {
                ClientConnection established = connection.connectionOrNull();
                if (established != null
                        && established.isOpen()
                        && connection.key.name().startsWith(namePrefix)) {
                    endpoints.add(new Endpoint(
                            connection.settings.vhost(), connection.settings.user(), established.localPort()));
                }
            }
        }
        return endpoints;
    }
}
