package io.leveret.node.clients;

import io.leveret.model.VhostName;
import io.leveret.node.runtime.SerialExecutor;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** An open client connection as the {@link ConnectionRegistry} sees it: what it can list, block and close. */
public interface OpenConnection {
    /** Runs the methods that must be called on the connection's event loop. */
    SerialExecutor executor();

    /** The name in listings. Any thread. */
    default String name() {
        return endpoints().name();
    }

    /** The client's address and the node's. Any thread. */
    Endpoints endpoints();

    /** Null until the client has opened a vhost. Any thread. */
    @Nullable
    ConnectionContext context();

    /** The user who logged in. Any thread. */
    default String user() {
        ConnectionContext connectionContext = context();
        return connectionContext == null ? "" : connectionContext.login().user().value();
    }

    /** The id under which the connection owns exclusive queues. Any thread. */
    default String owner() {
        ConnectionContext connectionContext = context();
        return connectionContext == null ? "" : connectionContext.owner();
    }

    /** Whether the client has opened this vhost. Any thread. */
    default boolean isInVhost(VhostName vhost) {
        ConnectionContext connectionContext = context();
        return connectionContext != null && connectionContext.vhost().name().equals(vhost);
    }

    /** Whether it is the replication link of another cluster. */
    boolean isReplicating();

    /** Whether the client is notified when the node cancels one of its consumers. On the connection's event loop. */
    default boolean supportsCancelNotify() {
        return true;
    }

    /** On the connection's event loop. */
    ConnectionStatistics statistics();

    /** One entry for each channel. On the connection's event loop. */
    List<ChannelStatistics> channelStatistics();

    /** The last alarm has been cleared: the connection may publish again. On the connection's event loop. */
    void unblock();

    /** Closes the connection with reply code 320. On the connection's event loop. */
    void forceClose(String reason);

    /** Completes when the socket is closed. Any thread. */
    CompletionStage<Void> closeFuture();
}
