package io.leveret.node.clients;

import io.leveret.model.VhostName;
import io.leveret.node.runtime.SerialExecutor;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The interface through which the {@link ConnectionRegistry} lists, blocks and closes a client connection. */
public interface OpenConnection {
    /** Returns the executor of the connection's event loop. */
    SerialExecutor executor();

    /** Returns the connection's name in listings. May be called from any thread. */
    default String name() {
        return endpoints().name();
    }

    /** Returns the addresses of the client and the node. May be called from any thread. */
    Endpoints endpoints();

    /** Returns the state that the channels share. Valid once the vhost is open. May be called from any thread. */
    ConnectionContext context();

    /** Returns the name of the logged-in user. May be called from any thread. */
    default String user() {
        return context().login().user().value();
    }

    /** Returns the id under which the connection owns exclusive queues. May be called from any thread. */
    default String owner() {
        return context().owner();
    }

    /** Whether the client has opened the given vhost. May be called from any thread. */
    default boolean isInVhost(VhostName vhost) {
        return context().vhost().name().equals(vhost);
    }

    /** Whether another cluster uses this connection for replication. */
    default boolean isReplicating() {
        return false;
    }

    /** Whether the client is notified when the node cancels one of its consumers. Called on the event loop. */
    default boolean supportsCancelNotify() {
        return true;
    }

    /** Returns the connection's statistics. Must be called on its event loop. */
    ConnectionStatistics statistics();

    /** Returns one entry per channel. Must be called on the connection's event loop. */
    List<ChannelStatistics> channelStatistics();

    /** Lets the connection publish again once the last alarm is cleared. Must be called on its event loop. */
    void unblock();

    /** Closes the connection with reply code 320. Must be called on its event loop. */
    void forceClose(String reason);

    /** Returns a stage that completes when the socket is closed. May be called from any thread. */
    CompletionStage<Void> closeFuture();
}
