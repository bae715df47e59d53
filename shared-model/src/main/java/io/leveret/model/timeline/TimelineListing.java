package io.leveret.model.timeline;

import io.leveret.model.timeline.TimelineEntry.Action;
import io.leveret.model.timeline.TimelineEntry.Result;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One page of the timeline, newest first. Filters apply first, then repeats are folded, and then the page is cut, so
 * that a flood takes few rows. Deterministic.
 *
 * @param hasMore whether older rows follow
 * @param hiddenTraffic the number of matching entries in the page's period that are omitted because they are traffic
 */
public record TimelineListing(List<Row> rows, boolean hasMore, int hiddenTraffic) {
    /** Fewer repeats stay separate, because their order matters in an incident. */
    static final int MIN_REPEATS = 5;

    /** A longer pause ends a series of repeats. */
    static final long MAX_GAP_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** An entry, and those that are folded into it, if any. */
    public record Row(TimelineEntry entry, @Nullable Repeats repeats) {}

    public static TimelineListing of(List<TimelineEntry> newestFirst, TimelineQuery query) {
        return of(anyQuery -> newestFirst.iterator(), query);
    }

    /**
     * Lists entries, reading only as many as the page and its repeats need. A query without a topic gets the newest
     * rows of all topics, followed by the audit rows that traffic has displaced from them.
     *
     * @param reader returns at least the entries that match a query, newest first
     */
    public static TimelineListing of(Function<TimelineQuery, Iterator<TimelineEntry>> reader, TimelineQuery query) {
        if (!query.topic().isEmpty()) {
            return read(reader, query);
        }
        TimelineListing all = read(reader, query.withTopic(TimelineQuery.ALL_TOPICS));
        if (!all.hasMore() || all.rows().stream().noneMatch(row -> isTraffic(row.entry()))) {
            return all;
        }
        TimelineListing audit = read(reader, query.withTopic(TimelineQuery.AUDIT_TOPICS));
        List<Row> rows = new ArrayList<>(all.rows());
        Set<String> ids = rows.stream().map(row -> row.entry().id()).collect(Collectors.toSet());
        // The second read may find entries that are newer than the first.
        long oldestOrder = rows.get(rows.size() - 1).entry().order();
        audit.rows().stream()
                .filter(row -> row.entry().order() <= oldestOrder
                        && !ids.contains(row.entry().id()))
                .forEach(rows::add);
        return new TimelineListing(rows, audit.hasMore(), 0);
    }

    private static boolean isTraffic(TimelineEntry entry) {
        return Topics.of(entry).equals(TimelineEntry.TRAFFIC);
    }

    private static TimelineListing read(Function<TimelineQuery, Iterator<TimelineEntry>> reader, TimelineQuery query) {
        Iterator<TimelineEntry> newestFirst = reader.apply(query);
        Builder builder = new Builder(query);
        while (newestFirst.hasNext()) {
            TimelineEntry entry = newestFirst.next();
            if (builder.isCompleteAt(entry)) {
                break;
            }
            builder.add(entry);
        }
        return builder.build();
    }

    /** Returns a value that is equal for repeats. Traffic and refusals repeat regardless of their object. */
    private static List<Object> repeatKey(TimelineEntry entry) {
        Action action = entry.action();
        Result result = entry.result();
        String topic = Topics.of(entry);
        List<Object> key = new ArrayList<>(List.of(
                topic, entry.author().user(), entry.author().via(), action.verb(), action.kind(), result.outcome()));
        if (!topic.equals(TimelineEntry.TRAFFIC) && !topic.equals(TimelineEntry.REFUSED)) {
            // Hashes keep the key small. An error is not folded into one that names other queues.
            key.add(action);
            // The gets of a polling consumer and a client's purges repeat, although each has another count.
            boolean isCountIgnored = Topics.isRemovingGet(entry) || Topics.isOfClients(topic);
            key.add(isCountIgnored ? 0 : Objects.hashCode(result.reason()));
            key.add(Objects.hashCode(result.before()));
            key.add(Objects.hashCode(result.after()));
            key.add(Severity.of(entry) == Severity.ERROR ? entry.queues().hashCode() : 0);
        }
        return key;
    }

    /** Entries with the same key and no long pause between them. */
    private static final class Series {
        final Set<String> objects = new HashSet<>(2);
        int count;
        long oldestOrder;
        long since = Long.MAX_VALUE;
        long until = Long.MIN_VALUE;
        boolean hasCandidate;

        void add(TimelineEntry entry) {
            objects.add(entry.action().vhost() + "\n" + entry.action().name());
            count++;
            oldestOrder = entry.order();
            since = Math.min(since, entry.time());
            until = Math.max(until, entry.time());
        }

        @Nullable
        Repeats repeats() {
            return count < MIN_REPEATS
                    ? null
                    : new Repeats(
                            count,
                            objects.size(),
                            Instant.ofEpochMilli(since).toString(),
                            Instant.ofEpochMilli(until).toString());
        }
    }

    /** An entry that is listed unless its series turns out to be folded into a newer one. */
    private record Candidate(TimelineEntry entry, Series series, boolean isNewest, int hiddenBefore) {}

    /** Holds a key for each series that it has read, and up to {@link #MIN_REPEATS} entries for each row. */
    private static final class Builder {
        private final TimelineQuery query;
        private final long cursorOrder;
        private final Map<List<Object>, Series> openSeries = new HashMap<>();
        private final List<Candidate> candidates = new ArrayList<>();
        private boolean isPastCursor;
        private int certainRows;
        private int hidden;

        /** The sort key of the oldest entry whose series may still change the page. */
        private long horizon;

        Builder(TimelineQuery query) {
            this.query = query;
            this.isPastCursor = query.cursor().isEmpty();
            this.cursorOrder = query.cursorOrder();
        }

        private boolean isFull() {
            return certainRows > query.last();
        }

        boolean isCompleteAt(TimelineEntry entry) {
            return isFull() && (!query.isFolded() || horizon - entry.order() > MAX_GAP_MILLIS);
        }

        void add(TimelineEntry entry) {
            boolean isOnPage = isPastCursor || entry.order() < cursorOrder;
            isPastCursor = isOnPage || TimelineQuery.cursorOf(entry).equals(query.cursor());
            TimelineEntry part = query.select(entry);
            if (part == null) {
                return;
            }
            if (query.hidesTraffic() && isTraffic(part)) {
                hidden += isOnPage ? 1 : 0;
                return;
            }
            Series series = query.isFolded() ? seriesOf(part) : new Series();
            series.add(part);
            if (isOnPage && !isFull() && series.count < MIN_REPEATS) {
                candidates.add(new Candidate(part, series, series.count == 1, hidden));
                series.hasCandidate = true;
                certainRows += series.count == 1 ? 1 : 0;
            }
            if (series.hasCandidate) {
                horizon = part.order();
            }
        }

        private Series seriesOf(TimelineEntry entry) {
            List<Object> key = repeatKey(entry);
            Series series = openSeries.get(key);
            if (series == null || series.oldestOrder - entry.order() > MAX_GAP_MILLIS) {
                series = new Series();
                openSeries.put(key, series);
            }
            return series;
        }

        TimelineListing build() {
            List<Row> rows = new ArrayList<>();
            int hiddenBeforeLastRow = 0;
            for (Candidate candidate : candidates) {
                Repeats repeats = candidate.series().repeats();
                if (candidate.isNewest() || repeats == null) {
                    if (rows.size() == query.last()) {
                        return new TimelineListing(rows, true, hiddenBeforeLastRow);
                    }
                    hiddenBeforeLastRow = candidate.hiddenBefore();
                    rows.add(new Row(candidate.entry(), repeats));
                }
            }
            return new TimelineListing(rows, false, hidden);
        }
    }
}
