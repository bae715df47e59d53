package io.leveret.node.control.timeline;

import io.leveret.model.definition.MqttQueueNames;
import io.leveret.model.timeline.DroppedMessages;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineEntry.Action;
import io.leveret.model.timeline.TimelineEntry.Author;
import io.leveret.node.broker.queue.Removal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits the timeline entries for the removals of this node's clients. Within a period, the first few of each object
 * get an entry each. Repeats, and the objects beyond a client's quota, are added up, so that no count is lost. See
 * docs/operating/timeline.md. Deterministic. Thread-safe. Tracks up to {@link #MAX_KEYS} keys for each topic.
 */
final class RemovalCoalescer {
    static final long PERIOD_MILLIS = TimeUnit.MINUTES.toMillis(10);
    static final long SUM_INTERVAL_MILLIS = TimeUnit.SECONDS.toMillis(10);
    static final int MAX_SINGLE_ENTRIES = 5;
    static final int MAX_OBJECTS_PER_CLIENT = 100;
    static final int MAX_KEYS = 500;

    /** Removals of this size have a quota of their own, so that a client's small ones cannot hide them. */
    static final long LARGE_COUNT = 1_000;

    /** The content of one timeline entry. */
    record Item(String topic, String user, String via, Action action, String reason, long timeMillis) {}

    private record Key(String topic, String user, String via, Action action) {
        /** Returns the key for the client's other objects. The devices of a fleet, each a user, count as one client. */
        Key withAnyName() {
            return new Key(
                    topic,
                    topic.equals(TimelineEntry.SESSIONS) ? "" : user,
                    via,
                    new Action(action.verb(), action.kind(), action.vhost(), Action.SEVERAL));
        }

        Key withAnyClient() {
            return new Key(topic, "", via, new Action(action.verb(), action.kind(), "", Action.SEVERAL));
        }
    }

    private record Quota(Key client, boolean isLarge) {}

    /** Removals that are added up, with the latest one's details. */
    private record Sum(long requests, DroppedMessages dropped, Key latest, String detail, long timeMillis) {
        Sum plus(Sum next) {
            return new Sum(
                    requests + next.requests, dropped.plus(next.dropped), next.latest, next.detail, next.timeMillis);
        }

        Item toItem(Key key) {
            if (requests == 1) {
                return toItem(latest, dropped.text() + " " + detail);
            }
            // An entry that spans vhosts is visible only to administrators, so it may name any queue.
            String example =
                    key.equals(latest) ? "" : ", for " + latest.action().name();
            return toItem(
                    key,
                    String.format(
                            Locale.ROOT,
                            "%s This is the sum of %,d removals. The last one%s: %s",
                            dropped.text(),
                            requests,
                            example,
                            detail));
        }

        private Item toItem(Key key, String reason) {
            return new Item(key.topic(), key.user(), key.via(), key.action(), reason, timeMillis);
        }
    }

    /** The single entries of each key in this period. A key for several objects has none. */
    private final Map<Key, Integer> entryCounts = new HashMap<>();

    private final Map<String, Integer> keyCounts = new HashMap<>();
    private final Map<Quota, Integer> objectCounts = new HashMap<>();
    private final Map<Key, Sum> sums = new LinkedHashMap<>();
    private List<Item> ready = new ArrayList<>();
    private long periodStart;
    private long sumsStart;

    /**
     * Adds a removal, and returns whether {@link #drain} has to be called sooner than it had to be before.
     *
     * @param nowMillis by a monotonic clock
     * @param timeMillis since the epoch
     */
    synchronized boolean add(Removal removal, Removal.Requester requester, long nowMillis, long timeMillis) {
        if (entryCounts.isEmpty()) {
            periodStart = nowMillis;
        }
        Key key = new Key(topicOf(removal, requester), requester.user(), requester.via(), removal.action());
        Sum single = new Sum(1, removal.dropped(), key, requester.detail(), timeMillis);
        Key target = assignKey(key, removal.dropped().count() >= LARGE_COUNT);
        if (target.equals(key) && entryCounts.getOrDefault(key, MAX_SINGLE_ENTRIES) < MAX_SINGLE_ENTRIES) {
            entryCounts.merge(key, 1, Integer::sum);
            ready.add(single.toItem(key));
            return true;
        }
        boolean isFirstSum = sums.isEmpty();
        if (isFirstSum) {
            sumsStart = nowMillis;
        }
        sums.merge(target, single, Sum::plus);
        return isFirstSum;
    }

    private static String topicOf(Removal removal, Removal.Requester requester) {
        String name = removal.action().name();
        boolean isSession = requester.via().equals(Author.NODE)
                ? MqttQueueNames.isSubscription(name) || MqttQueueNames.isShared(name)
                : !requester.via().equals(Author.AMQP);
        return isSession ? TimelineEntry.SESSIONS : TimelineEntry.CLIENTS;
    }

    /** Returns the most specific key that the quotas allow. */
    private Key assignKey(Key key, boolean isLarge) {
        Key client = key.withAnyName();
        Quota quota = new Quota(client, isLarge);
        if (entryCounts.containsKey(key)) {
            return key;
        } else if (objectCounts.getOrDefault(quota, 0) < MAX_OBJECTS_PER_CLIENT && tryTrack(key)) {
            objectCounts.merge(quota, 1, Integer::sum);
            return key;
        }
        return entryCounts.containsKey(client) || tryTrack(client) ? client : key.withAnyClient();
    }

    private boolean tryTrack(Key key) {
        if (keyCounts.getOrDefault(key.topic(), 0) >= MAX_KEYS) {
            return false;
        }
        keyCounts.merge(key.topic(), 1, Integer::sum);
        entryCounts.put(key, 0);
        return true;
    }

    /** Returns the entries that are due. Must be called every few seconds, because it also ends the period. */
    synchronized List<Item> drain(long nowMillis) {
        boolean isPeriodOver = nowMillis - PERIOD_MILLIS >= periodStart;
        if (isPeriodOver || nowMillis - SUM_INTERVAL_MILLIS >= sumsStart) {
            sums.forEach((key, sum) -> ready.add(sum.toItem(key)));
            sums.clear();
        }
        if (isPeriodOver) {
            entryCounts.clear();
            keyCounts.clear();
            objectCounts.clear();
        }
        List<Item> due = ready;
        ready = new ArrayList<>();
        return due;
    }

    /** Whether {@link #drain} will return more, even if nothing is added. */
    synchronized boolean hasSums() {
        return !sums.isEmpty();
    }
}
