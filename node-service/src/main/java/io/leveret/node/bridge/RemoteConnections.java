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
    private static final int CHANNELS_PER_END = 2;

    private final int messageBytesMax;
    private final NodeClock clock;
    private final Map<Key, List<SharedConnection>> open = new HashMap<>();

    RemoteConnections(int messageBytesMax, NodeClock clock) {
        this.messageBytesMax = messageBytesMax;
        this.clock = clock;
    }

    private record Key(BrokerAddress address, String name) {}

    /** By this, another broker's list of connections can be told from this node's own. */
    public record Endpoint(String vhost, String user, int port) {}

    /** A connection that is open, or is being opened by the first that wants it. Guarded by {@link #open}. */
    private static final class SharedConnection {
        final Key key;
        final ClientSettings settings;
        final CompletableFuture<ClientConnection> connection = new CompletableFuture<>();
        /** The ends that use it, or wait for it. */
        int sharers;

        int admitted;

        SharedConnection(Key key, ClientSettings settings) {
            this.key = key;
            this.settings = settings;
        }

        @Nullable
        ClientConnection opened() {
            return connection.isCompletedExceptionally() ? null : connection.getNow(null);
        }

        /** The limit of channels is known only after the handshake. */
        boolean mayHaveRoom() {
            ClientConnection opened = opened();
            return opened == null
                    ? !connection.isDone()
                    : opened.isOpen() && admitted < Math.max(1, opened.channelMax() / CHANNELS_PER_END);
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
            synchronized (open) {
                shared.admitted--;
            }
            leave(shared);
        }
    }

    /** @param name what the other broker shows as the name of the connection */
    Lease open(BrokerAddress address, String name) throws BridgeException {
        Key key = new Key(address, name);
        while (true) {
            SharedConnection shared = join(key);
            try {
                ClientConnection connection = await(shared.connection);
                synchronized (open) {
                    // A connection that has broken is not tried again here: its channels say why.
                    if (shared.mayHaveRoom() || !connection.isOpen()) {
                        shared.admitted++;
                        return new Lease(shared, connection);
                    }
                }
            } catch (BridgeException e) {
                leave(shared);
                throw e;
            }
            leave(shared);
        }
    }

    private SharedConnection join(Key key) throws BridgeException {
        SharedConnection shared = new SharedConnection(key, settings(key.address()));
        synchronized (open) {
            List<SharedConnection> known = open.computeIfAbsent(key, first -> new ArrayList<>());
            for (SharedConnection each : known) {
                if (each.mayHaveRoom()) {
                    each.sharers++;
                    return each;
                }
            }
            shared.sharers++;
            known.add(shared);
        }
        try {
            shared.connection.complete(ClientConnection.open(shared.settings, key.name(), messageBytesMax, clock));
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
                    e.getCause() instanceof ClientException known ? known.reason() : String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Interruption.keep();
            throw new BridgeException("this node is stopping");
        }
    }

    private void leave(SharedConnection shared) {
        synchronized (open) {
            if (--shared.sharers > 0) {
                return;
            }
            open.computeIfPresent(shared.key, (key, known) -> known.remove(shared) && known.isEmpty() ? null : known);
        }
        ClientConnection unused = shared.opened();
        if (unused != null) {
            unused.close();
        }
    }

    /** The open connections whose names begin with this. */
    public List<Endpoint> endpoints(String name) {
        List<Endpoint> endpoints = new ArrayList<>();
        synchronized (open) {
            for (SharedConnection each :
                    open.values().stream().flatMap(List::stream).toList()) {
                ClientConnection opened = each.opened();
                if (opened != null && opened.isOpen() && each.key.name().startsWith(name)) {
                    endpoints.add(new Endpoint(each.settings.vhost(), each.settings.user(), opened.localPort()));
                }
            }
        }
        return endpoints;
    }
}
