package io.leveret.node.broker.mqtt;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Protocol state that a persistent session keeps between connections. Owned by the connection's executor. */
public interface SessionState {
    int MAX_KEY_BYTES = 16;
    /** Enough for a message of 1 MiB with its header. */
    int MAX_VALUE_BYTES = (1 << 20) + (128 << 10);
    /** More than a session needs for all packet ids of both directions. */
    int MAX_ENTRIES = 140_000;
    /** Limits the values of one session, which a connection holds in memory when it resumes. */
    int MAX_TOTAL_BYTES = 32 << 20;

    /** The state of a session that stores nothing. */
    SessionState NONE = new SessionState() {
        @Override
        public boolean isDurable() {
            return false;
        }

        @Override
        public Map<String, byte[]> takeRestored(String prefix) {
            return Map.of();
        }

        @Override
        public CompletionStage<Void> update(String key, byte @Nullable [] value) {
            return CompletableFuture.completedFuture(null);
        }
    };

    /** False if the session ends with its connection, or the cluster cannot store state yet. Updates then do nothing. */
    boolean isDurable();

    /**
     * Removes and returns what the previous connections have stored under the keys with this prefix, which the returned
     * keys include. A session that is resumed with an expiry of 0 has such entries, although it is not durable.
     */
    Map<String, byte[]> takeRestored(String prefix);

    /**
     * Sets or deletes an entry, and completes when that is durable. Updates take effect in the order of their calls,
     * also through a failover, and those of one task take effect together unless they exceed 256 KiB. They are possible
     * until the session is closed, even after a takeover. They fail only if the connection has been fenced, or if they
     * need more space and the session or the store is full.
     *
     * @param key ASCII, at most {@link #MAX_KEY_BYTES}
     * @param value at most {@link #MAX_VALUE_BYTES}, and possibly empty; null deletes the entry
     */
    CompletionStage<Void> update(String key, byte @Nullable [] value);
}
