package io.leveret.node.control.timeline;

import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.Topics;
import io.leveret.node.control.http.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Holds a node's timeline entries in memory, up to {@link #MAX_ENTRIES} and {@link #MAX_BYTES} per topic. A full
 * topic drops repeats first (see {@link Topics#PROTECTED_REPEATS}). Logs that receive the same entries converge,
 * regardless of arrival order. Deterministic. Thread-safe.
 */
final class TimelineLog {
    static final int MAX_ENTRIES = 2_000;

    /** Maximum size of a topic's entries, measured as JSON. */
    static final int MAX_BYTES = 2 << 20;

    /** The limit for each topic of clients' removals, which keeps the file small enough for earlier releases. */
    private static final int MAX_REMOVAL_BYTES = 768 << 10;

    /** Maximum size of all topics. */
    static final int MAX_TOTAL_BYTES =
            Topics.ALL.stream().mapToInt(TimelineLog::maxBytes).sum();

    private static final int PAGE_BYTES = 256 << 10;

    private static final Comparator<TimelineEntry> ORDER = Comparator.comparingLong(TimelineEntry::order)
            .thenComparing(TimelineEntry::id)
            .thenComparing(entry -> entry.author().node());

    private static final Comparator<StoredEntry> OLDEST_FIRST = Comparator.comparing(StoredEntry::entry, ORDER);

    /** The keys of an entry's action, and of its object. */
    private static final List<Function<TimelineEntry, String>> REPEAT_KEYS = List.of(
            entry -> String.join(
                    "\n",
                    entry.action().verb(),
                    entry.action().kind(),
                    entry.author().user()),
            entry -> entry.action().vhost() + "\n" + entry.action().name());

    /** @param sequence the entry's local sequence number, in order of arrival */
    private record StoredEntry(TimelineEntry entry, long sequence, int bytes) {}

    /** A page of entries. {@code last} is the sequence number to resume after, unchanged if the page is empty. */
    record Slice(List<TimelineEntry> entries, long last, boolean hasMore) {}

    /** Entries, subdivided by the first of some keys, and each subgroup by the next. */
    private static final class Group {
        private final List<Function<TimelineEntry, String>> keys;
        private final Map<String, Group> subgroups = new HashMap<>();

        /** The subgroups with more than {@link Topics#PROTECTED_REPEATS} entries. Sorted, so that nodes break ties alike. */
        private final Map<String, Group> frequent = new TreeMap<>();

        final NavigableSet<StoredEntry> entries = new TreeSet<>(OLDEST_FIRST);
        long bytes;

        Group(List<Function<TimelineEntry, String>> keys) {
            this.keys = keys;
        }

        void add(StoredEntry stored) {
            entries.add(stored);
            bytes += stored.bytes();
            if (keys.isEmpty()) {
                return;
            }
            String key = keys.get(0).apply(stored.entry());
            Group subgroup = subgroups.computeIfAbsent(key, newKey -> new Group(keys.subList(1, keys.size())));
            subgroup.add(stored);
            if (subgroup.entries.size() > Topics.PROTECTED_REPEATS) {
                frequent.put(key, subgroup);
            }
        }

        void remove(StoredEntry stored) {
            entries.remove(stored);
            bytes -= stored.bytes();
            if (keys.isEmpty()) {
                return;
            }
            String key = keys.get(0).apply(stored.entry());
            Group subgroup = Objects.requireNonNull(subgroups.get(key));
            subgroup.remove(stored);
            if (subgroup.entries.isEmpty()) {
                subgroups.remove(key);
            } else if (subgroup.entries.size() <= Topics.PROTECTED_REPEATS) {
                frequent.remove(key);
            }
        }

        /** Returns the choice of the largest subgroup, or the oldest entry if no subgroup is frequent. */
        StoredEntry nextToDrop() {
            return frequent.values().stream()
                    .max(Comparator.comparingInt(subgroup -> subgroup.entries.size()))
                    .map(Group::nextToDrop)
                    .orElseGet(entries::first);
        }
    }

    private final Map<String, StoredEntry> byId = new HashMap<>();
    private final NavigableMap<Long, StoredEntry> bySequence = new TreeMap<>();
    private final Map<String, Group> topics = new HashMap<>();
    private long lastSequence;
    private long lastOrder;

    /** Returns a sort key for a new entry: its timestamp, raised if needed to sort after every existing entry. */
    synchronized long nextOrder(long timeMillis) {
        lastOrder = Math.max(timeMillis, lastOrder + 1);
        return lastOrder;
    }

    /** Adds an entry. If several nodes record the same event, the version that sorts first is kept. */
    synchronized void add(TimelineEntry entry) {
        StoredEntry existing = byId.get(entry.id());
        if (existing != null) {
            if (ORDER.compare(existing.entry(), entry) <= 0) {
                return;
            }
            remove(existing);
        }
        lastOrder = Math.max(lastOrder, entry.order());
        StoredEntry stored = new StoredEntry(entry, ++lastSequence, Json.toBytes(entry).length);
        Group topic = topic(entry);
        byId.put(entry.id(), stored);
        bySequence.put(stored.sequence(), stored);
        topic.add(stored);
        while (topic.entries.size() > MAX_ENTRIES || topic.bytes > maxBytes(entry.topic())) {
            remove(topic.nextToDrop());
        }
    }

    private static int maxBytes(String topic) {
        return Topics.isOfClients(topic) ? MAX_REMOVAL_BYTES : MAX_BYTES;
    }

    private Group topic(TimelineEntry entry) {
        return topics.computeIfAbsent(Topics.of(entry), name -> new Group(REPEAT_KEYS));
    }

    private void remove(StoredEntry stored) {
        byId.remove(stored.entry().id());
        bySequence.remove(stored.sequence());
        topic(stored.entry()).remove(stored);
    }

    /** Returns a page of the entries that arrived after the given sequence number. */
    synchronized Slice readAfter(long sequence) {
        List<TimelineEntry> entries = new ArrayList<>();
        long last = sequence;
        int bytes = 0;
        for (StoredEntry entry : bySequence.tailMap(sequence, false).values()) {
            if (bytes >= PAGE_BYTES) {
                return new Slice(entries, last, true);
            }
            entries.add(entry.entry());
            last = entry.sequence();
            bytes += entry.bytes();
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
