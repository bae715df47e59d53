package io.leveret.admin.web.chart;

import io.leveret.model.control.QueueSample;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last hour of one queue's chart values and leader changes. Holds at most 160 samples: those of the last ten minutes,
 * and one per 30 seconds before that. Deterministic; not thread-safe.
 */
final class QueueSeries {
    static final long RETENTION_MILLIS = 3_600_000;
    private static final long RECENT_MILLIS = 600_000;
    private static final long OLD_RESOLUTION_MILLIS = 30_000;

    /** Two samples of one leader that are at most this far apart are joined by a line. */
    private static final long MAX_JOINED_MILLIS = 25_000;

    private static final int MAX_LEADER_CHANGES = 20;

    private final Deque<Point> old = new ArrayDeque<>(0);
    private final Deque<Point> recent = new ArrayDeque<>(0);
    private final NavigableSet<Long> leaderChanges = new TreeSet<>();

    /** Floats are precise enough for a chart, and halve the memory. */
    private record Point(
            long millis, float messages, float ready, float unacked, float publish, float deliver, float ack) {

        @Nullable
        Double value(String metric) {
            return switch (metric) {
                case "messages" -> Double.valueOf(messages);
                case "messages_ready" -> Double.valueOf(ready);
                case "messages_unacknowledged" -> Double.valueOf(unacked);
                case "publish" -> Double.valueOf(publish);
                case "deliver_get" -> Double.valueOf(deliver);
                case "ack" -> Double.valueOf(ack);
                default -> null;
            };
        }
    }

    void add(long nowMillis, QueueSample sample) {
        recent.add(new Point(
                nowMillis,
                (float) sample.messages(),
                (float) sample.ready(),
                (float) sample.unacked(),
                (float) sample.publishRate(),
                (float) sample.deliverRate(),
                (float) sample.ackRate()));
        // The absolute difference keeps the memory bounded when the clock is set back.
        while (Math.abs(nowMillis - recent.element().millis) >= RECENT_MILLIS) {
            Point point = recent.remove();
            if (old.isEmpty() || point.millis - old.getLast().millis >= OLD_RESOLUTION_MILLIS) {
                old.add(point);
            }
        }
        while (!old.isEmpty() && Math.abs(nowMillis - old.element().millis) >= RETENTION_MILLIS) {
            old.remove();
        }
        addLeaderChange(sample.leaderSinceMillis());
    }

    /** Records the time at which a leader took over, unless it is null. Idempotent. */
    void addLeaderChange(@Nullable Long millis) {
        if (millis != null && leaderChanges.add(millis) && leaderChanges.size() > MAX_LEADER_CHANGES) {
            leaderChanges.pollFirst();
        }
    }

    List<Long> leaderChangesAfter(long millis) {
        return List.copyOf(leaderChanges.tailSet(millis, false));
    }

    /**
     * Completes the values that the nodes have for a metric, one per step up to now. From the first sample until the last
     * leader change, the samples replace them: a node that has led the queue twice draws a flat line in between.
     */
    List<@Nullable Double> complete(String metric, List<@Nullable Double> values, long nowMillis, long stepMillis) {
        List<Point> points = Stream.concat(old.stream(), recent.stream()).toList();
        List<@Nullable Double> completed = new ArrayList<>(values);
        int next = 0;
        for (int step = 0; step < values.size(); step++) {
            long end = nowMillis - (values.size() - 1 - step) * stepMillis;
            while (next < points.size() && points.get(next).millis <= end) {
                next++;
            }
            if (next > 0 && (values.get(step) == null || leaderChanges.higher(end) != null)) {
                Point last = points.get(next - 1);
                boolean isCovered =
                        last.millis > end - stepMillis || (next < points.size() && isJoined(last, points.get(next)));
                completed.set(step, isCovered ? last.value(metric) : null);
            }
        }
        return completed;
    }

    private boolean isJoined(Point earlier, Point later) {
        Long change = leaderChanges.higher(earlier.millis);
        return later.millis - earlier.millis <= MAX_JOINED_MILLIS && (change == null || change > later.millis);
    }
}
