package io.leveret.node.cluster.mqtt;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The next time at which each disconnected client needs attention. Its owner polls it, so that an offline session
 * costs no timer. Deterministic; not thread-safe. Holds at most one entry per client id.
 */
final class ReviewSchedule {
    private record Review(long atMillis, String clientId) {}

    private final Map<String, Review> byClientId = new HashMap<>();
    private final NavigableSet<Review> byTime =
            new TreeSet<>(Comparator.comparingLong(Review::atMillis).thenComparing(Review::clientId));

    /** Schedules a review, unless the client has an earlier one. */
    void add(String clientId, long atMillis) {
        Review existing = byClientId.get(clientId);
        if (existing == null || existing.atMillis > atMillis) {
            remove(clientId);
            Review review = new Review(atMillis, clientId);
            byClientId.put(clientId, review);
            byTime.add(review);
        }
    }

    void remove(String clientId) {
        Review review = byClientId.remove(clientId);
        if (review != null) {
            byTime.remove(review);
        }
    }

    /** Removes the earliest review and returns its client id, or returns null if none is due. */
    @Nullable
    String pollDue(long nowMillis) {
        if (byTime.isEmpty() || byTime.first().atMillis > nowMillis) {
            return null;
        }
        String clientId = byTime.first().clientId;
        remove(clientId);
        return clientId;
    }
}
