package io.leveret.node.broker.discard;

import io.leveret.node.broker.discard.DiscardRecord.Id;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Holds the heaviest {@link DiscardRecord}s that fit into a number of bytes, and numbers their changes. Ties are broken
 * by id, so that all nodes keep the same records. Deterministic; not thread-safe.
 */
final class DiscardTable {
    private record Slot(DiscardRecord record, long weight, long sequence) {}

    /** The records that have changed after a sequence number, up to and including {@code last}. */
    record Changes(List<DiscardRecord> records, long last) {}

    private final long maxBytes;
    private final ToLongFunction<DiscardRecord> weigher;
    private final Consumer<DiscardRecord> evictionListener;
    private final NavigableMap<Id, Slot> byId = new TreeMap<>();
    private final NavigableMap<Long, Slot> bySequence = new TreeMap<>();
    private final NavigableSet<Slot> byWeight =
            new TreeSet<>(Comparator.comparingLong(Slot::weight).thenComparing(slot -> slot.record.id()));
    private long bytes;
    private long sequence;

    DiscardTable(long maxBytes, ToLongFunction<DiscardRecord> weigher, Consumer<DiscardRecord> evictionListener) {
        this.maxBytes = maxBytes;
        this.weigher = weigher;
        this.evictionListener = evictionListener;
    }

    /** Adds a record, or merges it with its earlier copy, and evicts the lightest records if the table is full. */
    @SuppressWarnings("ReferenceEquality") // merge returns the same instance if nothing has changed
    void merge(DiscardRecord record) {
        Slot previous = byId.get(record.id());
        DiscardRecord merged = previous == null ? record : previous.record.merge(record);
        if (previous != null) {
            if (merged == previous.record) {
                return;
            }
            remove(previous);
        }
        Slot slot = new Slot(merged, weigher.applyAsLong(merged), sequence + 1);
        add(slot);
        while (bytes > maxBytes) {
            Slot lightest = byWeight.first();
            remove(lightest);
            evictionListener.accept(lightest.record);
        }
        if (byId.containsKey(record.id())) {
            sequence = slot.sequence;
        }
    }

    private void add(Slot slot) {
        byId.put(slot.record.id(), slot);
        bySequence.put(slot.sequence, slot);
        byWeight.add(slot);
        bytes += slot.record.heapBytes();
    }

    private void remove(Slot slot) {
        byId.remove(slot.record.id());
        bySequence.remove(slot.sequence);
        byWeight.remove(slot);
        bytes -= slot.record.heapBytes();
    }

    /** Removes those of the records that match, and returns whether any did. */
    boolean removeIf(List<DiscardRecord> records, Predicate<DiscardRecord> filter) {
        int size = byId.size();
        for (DiscardRecord record : records) {
            Slot slot = byId.get(record.id());
            if (slot != null && filter.test(record)) {
                remove(slot);
            }
        }
        return byId.size() < size;
    }

    /** Updates a record's weight, which depends on the definitions. */
    void reweigh(Id id) {
        Slot slot = byId.get(id);
        long weight = slot == null ? 0 : weigher.applyAsLong(slot.record);
        if (slot != null && weight != slot.weight) {
            remove(slot);
            add(new Slot(slot.record, weight, slot.sequence));
        }
    }

    @Nullable
    DiscardRecord get(Id id) {
        Slot slot = byId.get(id);
        return slot == null ? null : slot.record;
    }

    List<DiscardRecord> all() {
        return byId.values().stream().map(Slot::record).toList();
    }

    List<DiscardRecord> ofIncarnation(long incarnation) {
        Id first = new Id(incarnation, Long.MIN_VALUE, 0);
        Id last = new Id(incarnation, Long.MAX_VALUE, Long.MAX_VALUE);
        return byId.subMap(first, last).values().stream().map(Slot::record).toList();
    }

    /** Returns the number of the latest change. */
    long sequence() {
        return sequence;
    }

    /** Numbers a change that concerns no record. */
    void advanceSequence() {
        sequence++;
    }

    Changes changesAfter(long after, long maxChangeBytes) {
        List<DiscardRecord> records = new ArrayList<>();
        long size = 0;
        for (Slot slot : bySequence.tailMap(after, false).values()) {
            if (size >= maxChangeBytes) {
                return new Changes(records, slot.sequence - 1);
            }
            records.add(slot.record);
            size += slot.record.heapBytes();
        }
        return new Changes(records, sequence);
    }
}
