package io.leveret.node.control.timeline;

import io.leveret.model.timeline.TimelineEntry;
import io.leveret.node.control.http.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The entries that a node has. Two logs that got the same entries have the same, in whatever order they came. Pure. Any thread.
 * Bound: {@link #ENTRIES_MAX} and {@link #BYTES_MAX} for each topic.
 */
final class TimelineLog {
    static final int ENTRIES_MAX = 2_000;

    /** As JSON. */
    static final int BYTES_MAX = 2 << 20;

    private static final int PAGE_BYTES = 256 << 10;

    private static final Comparator<TimelineEntry> ORDER = Comparator.comparingLong(TimelineEntry::order)
            .thenComparing(TimelineEntry::id)
            .thenComparing(each -> each.author().node());

    /** @param number counts the entries that this log has taken */
    private record StoredEntry(TimelineEntry entry, long number, int bytes) {}

    /** @param last the number of the last entry in it, or the one that was asked for */
    record Slice(List<TimelineEntry> entries, long last, boolean hasMore) {}

    private static final class Topic {
        final NavigableSet<StoredEntry> held = new TreeSet<>(Comparator.comparing(StoredEntry::entry, ORDER));
        long bytes;
    }

    private final Map<String, StoredEntry> byId = new HashMap<>();
    private final NavigableMap<Long, StoredEntry> byNumber = new TreeMap<>();
    private final Map<String, Topic> topics = new HashMap<>();
    private long lastNumber;
    private long lastOrder;

    /** The order of an entry that begins now. It follows all known entries, even those of a clock that is ahead. */
    synchronized long nextOrder(long timeMillis) {
        lastOrder = Math.max(timeMillis, lastOrder + 1);
        return lastOrder;
    }

    /** Several nodes record the same event. The version that sorts first stays. */
    synchronized void add(TimelineEntry entry) {
        StoredEntry known = byId.get(entry.id());
        if (known != null) {
            if (ORDER.compare(known.entry(), entry) <= 0) {
                return;
            }
            remove(known);
        }
        lastOrder = Math.max(lastOrder, entry.order());
        StoredEntry held = new StoredEntry(entry, ++lastNumber, Json.bytes(entry).length);
        Topic topic = topic(entry);
        byId.put(entry.id(), held);
        byNumber.put(held.number(), held);
        topic.held.add(held);
        topic.bytes += held.bytes();
        while (topic.held.size() > ENTRIES_MAX || topic.bytes > BYTES_MAX) {
            remove(topic.held.first());
        }
    }

    private Topic topic(TimelineEntry entry) {
        return topics.computeIfAbsent(entry.topic(), name -> new Topic());
    }

    private void remove(StoredEntry held) {
        Topic topic = topic(held.entry());
        byId.remove(held.entry().id());
        byNumber.remove(held.number());
        topic.held.remove(held);
        topic.bytes -= held.bytes();
    }

    /** A page of the entries that were taken after the one with this number. */
    synchronized Slice after(long number) {
        List<TimelineEntry> entries = new ArrayList<>();
        long last = number;
        int bytes = 0;
        for (StoredEntry each : byNumber.tailMap(number, false).values()) {
            if (bytes >= PAGE_BYTES) {
                return new Slice(entries, last, true);
            }
            entries.add(each.entry());
            last = each.number();
            bytes += each.bytes();
        }
        return new Slice(entries, last, false);
    }

    synchronized List<TimelineEntry> newestFirst() {
        return byId.values().stream()
                .map(StoredEntry::entry)
                .sorted(ORDER.reversed())
                .toList();
    }
}
