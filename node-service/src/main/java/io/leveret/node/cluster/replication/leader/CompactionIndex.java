package io.leveret.node.cluster.replication.leader;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import java.util.LinkedHashSet;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Maps each key of a compacted queue to its message with the highest id, and collects the superseded ids. Messages may be added in any order, and more than once. Deterministic; not thread-safe.
 */
final class CompactionIndex {
    private final NavigableMap<String, MessageId> ids = new TreeMap<>();
    private final Set<String> tombstones = new LinkedHashSet<>();
    private IdRangeSet superseded = new IdRangeSet();
    private long keyBytes;

    /** Returns the id that has become obsolete, which may be the given one, or null. */
    @Nullable
    MessageId add(String key, MessageId id, boolean isTombstone) {
        MessageId previous = ids.get(key);
        if (id.equals(previous) || superseded.contains(id)) {
            return null;
        }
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
            return null;
        }
        superseded.add(previous.min(id));
        return previous.min(id);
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

    /** Drops the deleted keys. Safe only if no older message can be added any more, since it would come back to life. */
    void dropTombstones() {
        while (!tombstones.isEmpty()) {
            String key = tombstones.iterator().next();
            superseded.add(Objects.requireNonNull(ids.get(key)));
            remove(key);
        }
    }

    IdRangeSet pollSuperseded() {
        IdRangeSet result = superseded;
        superseded = new IdRangeSet();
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
