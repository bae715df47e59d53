package io.leveret.node.cluster.raft;

import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;

/**
 * Closes connections that complete their handshake while the Raft server shuts down. gRPC registers a connection before
 * it installs the handlers, and a {@code shutdownNow} between these steps has no effect on that connection. Ratis would
 * then wait until the peer disconnects. Unnecessary once gRPC closes such a connection itself. Thread-safe.
 */
final class RaftShutdownFilter extends ServerTransportFilter {
    private volatile boolean isShuttingDown;

    /** Must be called before the server is closed. */
    void rejectNewConnections() {
        isShuttingDown = true;
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        if (isShuttingDown) {
            throw new IllegalStateException("this node is stopping");
        }
        return attributes;
    }
}
