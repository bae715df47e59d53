package io.leveret.node.cluster.replication.leader;

import io.leveret.node.broker.message.MessageId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Maps each key of a compacted queue to its message with the highest id, and collects the superseded ids. Messages may be added in any order, and more than once. Deterministic; not thread-safe.
 */
final class CompactionIndex {
    private final NavigableMap<String, MessageId> ids = new TreeMap<>();
    private final Set<String> tombstones = new LinkedHashSet<>();
    private List<MessageId> superseded = new ArrayList<>();
    private long keyBytes;

    void add(String key, MessageId id, boolean isTombstone) {
        add(key, id, isTombstone, false);
    }

    /** @param keepsPrevious whether the caller will {@link #discard} the superseded message later */
    void add(String key, MessageId id, boolean isTombstone, boolean keepsPrevious) {
        MessageId previous = ids.get(key);

        if (previous == null || previous.compareTo(id) < 0) {
            ids.put(key, id);
            if (isTombstone) {
                tombstones.add(key);
            } else {
                tombstones.remove(key);
            }
        }
        if (previous == null) {
            keyBytes += sizeOf(key);
        } else if (!previous.equals(id) && !keepsPrevious) {
            superseded.add(previous.min(id));
        }
    }

    @Nullable
    MessageId get(String key) {
        return ids.get(key);
    }

    @Nullable
    String ceilingKey(String key) {
        return ids.ceilingKey(key);
    }

    void remove(String key) {
        if (ids.remove(key) != null) {
            tombstones.remove(key);
            keyBytes -= sizeOf(key);
        }
    }

    /**
     * Drops the deleted keys. Safe only if no older message can be added any more, since it would come back to life.
     * A key that still has one is skipped until {@link #reviewTombstone}.
     */
    void dropTombstones(Predicate<String> hasOlderMessage) {
        while (!tombstones.isEmpty()) {
            String key = tombstones.iterator().next();
            tombstones.remove(key);
            if (!hasOlderMessage.test(key)) {
                superseded.add(Objects.requireNonNull(ids.get(key)));
                remove(key);
            }
        }
    }

    /** Offers a deleted key to {@link #dropTombstones} again. */
    void reviewTombstone(String key) {
        tombstones.add(key);
    }

    /** Marks a message as superseded, although its id is higher. */
    void discard(MessageId id) {
        superseded.add(id);
    }

    /** Returns the ids in any order, possibly with repeats. */
    List<MessageId> pollSuperseded() {
        List<MessageId> result = superseded;
        superseded = new ArrayList<>();
        return result;
    }

    int size() {
        return ids.size();
    }

    long keyBytes() {
        return keyBytes;
    }

    /** The JVM stores a string with one byte per character only if all are Latin-1. */
    private static int sizeOf(String key) {
        return key.chars().allMatch(character -> character <= 0xff) ? key.length() : 2 * key.length();
    }
}
