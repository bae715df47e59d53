package io.leveret.node.stomp;

import io.leveret.model.Digests;
import io.netty.util.collection.LongObjectHashMap;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A compact set of names, stored as 64-bit hashes. It holds at least the {@link #CAPACITY} most recently used names, in
 * less than 2 MiB. Deterministic. Not thread-safe.
 */
final class RecentNames {

    static final int CAPACITY = 32_000;

    private LongObjectHashMap<Boolean> current = new LongObjectHashMap<>();
    private LongObjectHashMap<Boolean> previous = new LongObjectHashMap<>();

    void add(String name) {
        add(hash(name));
    }

    /** Returns whether the name is in the set, and if so marks it as recently used. */
    boolean touch(String name) {
        long hash = hash(name);
        boolean isPresent = current.containsKey(hash) || previous.containsKey(hash);
        if (isPresent) {
            add(hash);
        }
        return isPresent;
    }

    private void add(long hash) {
        current.put(hash, Boolean.TRUE);
        if (current.size() >= CAPACITY) {
            previous = current;
            current = new LongObjectHashMap<>();
        }
    }

    private static long hash(String name) {
        return ByteBuffer.wrap(Digests.sha256().digest(name.getBytes(StandardCharsets.UTF_8)))
                .getLong();
    }
}
