package io.leveret.node.control.problems;

import io.leveret.node.runtime.NodeClock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent callers with equal keys share one computation, and optionally reuses its result for a while.
 * Thread-safe. Holds the results of the {@link #MAX_KEYS} keys that were used last.
 */
final class CoalescingCache<K, V> {
    private static final int MAX_KEYS = 16;

    private final NodeClock clock;
    private final Function<K, V> loader;
    private final Map<K, Slot> slots = new LinkedHashMap<>(MAX_KEYS, 0.75f, true);

    CoalescingCache(NodeClock clock, Function<K, V> loader) {
        this.clock = clock;
        this.loader = loader;
    }

    /** @param maxAgeNanos 0 for a result whose computation started after this call, and so reflects earlier changes */
    V get(K key, long maxAgeNanos) {
        long calledAt = clock.nanoTime();
        return slot(key).get(key, calledAt, maxAgeNanos);
    }

    private synchronized Slot slot(K key) {
        Slot slot = slots.computeIfAbsent(key, ignored -> new Slot());
        if (slots.size() > MAX_KEYS) {
            slots.remove(slots.keySet().iterator().next());
        }
        return slot;
    }

    private final class Slot {
        private @Nullable V value;
        private long startedAt;
        private long endedAt;

        synchronized V get(K key, long calledAt, long maxAgeNanos) {
            V result = value;
            if (result == null || (maxAgeNanos == 0 ? startedAt - calledAt <= 0 : calledAt - endedAt >= maxAgeNanos)) {
                long now = clock.nanoTime();
                result = loader.apply(key);
                value = result;
                startedAt = now;
                endedAt = clock.nanoTime();
            }
            return result;
        }
    }
}
