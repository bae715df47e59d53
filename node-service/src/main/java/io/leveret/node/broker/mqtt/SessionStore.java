package io.leveret.node.broker.mqtt;

import io.leveret.model.VhostName;
import io.leveret.node.runtime.SerialExecutor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Assigns each MQTT client id of a vhost to at most one connection in the cluster. Thread-safe. */
public interface SessionStore {
    /**
     * Starts to acquire a client id. The caller must {@link ClientSession#close close} the session, even if it fails to open.
     *
     * @param onEvicted called at most once, on the executor, and possibly before the session has opened. The next owner waits until the session is closed
     */
    ClientSession open(Request request, SerialExecutor executor, Consumer<Eviction> onEvicted);

    /**
     * @param clientId 1 to 233 bytes of UTF-8, without a NUL
     * @param expiryMillis how long the session outlives the connection
     */
    record Request(
            VhostName vhost,
            String clientId,
            boolean isCleanStart,
            @Nullable Will will,
            String user,
            long expiryMillis) {}

    /** Why a connection has lost its client id. */
    enum Eviction {
        /** Another connection uses the same client id. */
        TAKEN_OVER,
        /** The other nodes have presumed this node dead, or the sessions of the vhost were deleted. */
        FENCED
    }
}
