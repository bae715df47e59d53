package io.leveret.node.cluster.replication.leader;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.runtime.MemoryQuota;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The open snapshots of a compacted queue, and the superseded values that they may still read. A snapshot ends when it
 * is closed or its lease runs out, and the oldest ones end when a limit is reached. Deterministic; not thread-safe.
 * {@link #MAX_SNAPSHOTS} and a quota limit its memory.
 */
public final class KeySnapshots {
    static final int MAX_SNAPSHOTS = 16_384;
    /** The ticks for which a snapshot stays open without a read. */
    static final int LEASE_TICKS = 300;

    /** Limits the disk space of the superseded values. */
    private static final long MAX_BODY_BYTES = 256L << 20;
    /** A map entry, a list, a string, two message ids, and the message's slot in the queue. */
    private static final int VERSION_OVERHEAD_BYTES = 240;

    /**
     * Identifies a snapshot.
     *
     * @param end the last event that it includes
     * @param number distinguishes the snapshots with the same end
     */
    public record Id(MessageId end, long number) implements Comparable<Id> {
        @Override
        public int compareTo(Id other) {
            int byEnd = end.compareTo(other.end);
            return byEnd != 0 ? byEnd : Long.compare(number, other.number);
        }
    }

    private record Version(MessageId id, MessageId successor, int bodyBytes) {}

    private final MemoryQuota quota;
    private final BiConsumer<String, MessageId> onReleased;
    /** The tick at which each snapshot ends. */
    private final NavigableMap<Id, Long> leases = new TreeMap<>();

    private Map<String, List<Version>> versions = new HashMap<>();
    private long lastNumber;
    private long ticks;
    private long bodyBytes;
    private boolean mayRelease;

    /** @param onReleased receives the key and id of each value that is no longer kept, and must not call back */
    KeySnapshots(MemoryQuota quota, BiConsumer<String, MessageId> onReleased) {
        this.quota = quota;
        this.onReleased = onReleased;
    }

    Id open(MessageId end) {
        if (leases.size() == MAX_SNAPSHOTS) {
            close(leases.firstKey());
        }
        Id id = new Id(end, ++lastNumber);
        leases.put(id, ticks + LEASE_TICKS);
        return id;
    }

    boolean hasOpen() {
        return !leases.isEmpty();
    }

    /** Extends the lease of a snapshot. Returns false if it has ended. */
    public boolean renew(Id id) {
        return leases.replace(id, ticks + LEASE_TICKS) != null;
    }

    /** Idempotent. */
    public void close(Id id) {
        mayRelease |= leases.remove(id) != null;
    }

    void closeAll() {
        leases.clear();
        releaseUnused();
    }

    /** Keeps a value that has just been superseded if a snapshot includes it, and returns whether it does. */
    boolean keep(String key, MessageId id, MessageId successor, int valueBytes) {
        while (isIncluded(id, successor)) {
            if (bodyBytes + valueBytes <= MAX_BODY_BYTES && quota.tryAcquire(memoryBytes(key))) {
                versions.computeIfAbsent(key, ignored -> new ArrayList<>(1))
                        .add(new Version(id, successor, valueBytes));
                bodyBytes += valueBytes;
                return true;
            }
            // Half of them, because each release visits all values.
            for (int count = (leases.size() + 1) / 2; count > 0; count--) {
                leases.pollFirstEntry();
            }
            releaseUnused();
        }
        return false;
    }

    private boolean isIncluded(MessageId id, MessageId successor) {
        Id oldest = leases.ceilingKey(new Id(id, 0));
        return oldest != null && oldest.end.compareTo(successor) < 0;
    }

    /** Returns the superseded value that a key has in an open snapshot, or null if it has none. */
    @Nullable
    MessageId find(String key, Id snapshot) {
        for (Version version : versions.getOrDefault(key, List.of())) {
            if (version.id.compareTo(snapshot.end) <= 0 && snapshot.end.compareTo(version.successor) < 0) {
                return version.id;
            }
        }
        return null;
    }

    /** Whether a superseded value of the key is kept. */
    boolean contains(String key) {
        return versions.containsKey(key);
    }

    long bodyBytes() {
        return bodyBytes;
    }

    /** Ends the snapshots whose lease has run out, and releases the values that no snapshot includes. */
    void tick() {
        ticks++;
        mayRelease |= leases.values().removeIf(end -> end <= ticks);
        if (mayRelease) {
            releaseUnused();
        }
    }

    private void releaseUnused() {
        mayRelease = false;
        Map<String, List<Version>> kept = new HashMap<>();
        versions.forEach((key, list) -> {
            for (Version version : list) {
                if (isIncluded(version.id, version.successor)) {
                    kept.computeIfAbsent(key, ignored -> new ArrayList<>(1)).add(version);
                } else {
                    quota.release(memoryBytes(key));
                    bodyBytes -= version.bodyBytes;
                    onReleased.accept(key, version.id);
                }
            }
        });
        versions = kept;
    }

    private static int memoryBytes(String key) {
        return VERSION_OVERHEAD_BYTES + 2 * key.length();
    }
}
