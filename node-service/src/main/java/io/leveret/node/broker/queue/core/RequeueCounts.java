package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.util.Map;
import java.util.TreeMap;

/**
 * How often each message of a queue has been requeued, stored by ranges of ids. Deterministic. Owned by the queue's
 * executor. Holds at most one range per message in the queue.
 */
final class RequeueCounts {
    /** Disjoint ranges, by their first id. */
    private final TreeMap<MessageId, Range> ranges = new TreeMap<>();

    private record Range(long lastIndex, long count) {}

    int rangeCount() {
        return ranges.size();
    }

    long get(long epoch, long index) {
        Map.Entry<MessageId, Range> entry = ranges.isEmpty() ? null : ranges.floorEntry(new MessageId(epoch, index));
        return entry != null && covers(entry, epoch, index) ? entry.getValue().count : 0;
    }

    private static boolean covers(Map.Entry<MessageId, Range> entry, long epoch, long index) {
        return entry.getKey().epoch() == epoch && entry.getValue().lastIndex >= index;
    }

    void set(IdRangeSet ids, long count) {
        removeAll(ids);
        for (int i = 0; i < ids.rangeCount(); i++) {
            ranges.put(new MessageId(ids.epoch(i), ids.firstIndex(i)), new Range(ids.lastIndex(i), count));
        }
    }

    void removeAll(IdRangeSet ids) {
        for (int i = 0; i < ids.rangeCount() && !ranges.isEmpty(); i++) {
            MessageId from = new MessageId(ids.epoch(i), ids.firstIndex(i));
            MessageId until = new MessageId(ids.epoch(i), ids.lastIndex(i) + 1);
            splitAt(from);
            splitAt(until);
            ranges.subMap(from, until).clear();
        }
    }

    /** Ensures that no range contains both this id and the one before it. */
    private void splitAt(MessageId id) {
        Map.Entry<MessageId, Range> entry = ranges.lowerEntry(id);
        if (entry != null && covers(entry, id.epoch(), id.index())) {
            ranges.put(entry.getKey(), new Range(id.index() - 1, entry.getValue().count));
            ranges.put(id, entry.getValue());
        }
    }

    RequeueCounts copy() {
        RequeueCounts copy = new RequeueCounts();
        copy.ranges.putAll(ranges);
        return copy;
    }

    void write(RecordWriter out) {
        out.putVarint(ranges.size());
        ranges.forEach((first, range) -> {
            out.putId(first);
            out.putVarint(range.lastIndex - first.index());
            out.putVarint(range.count);
        });
    }

    static RequeueCounts read(RecordReader in) {
        RequeueCounts counts = new RequeueCounts();
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            MessageId first = in.getId();
            counts.ranges.put(first, new Range(first.index() + in.getVarint(), in.getVarint()));
        }
        return counts;
    }
}
