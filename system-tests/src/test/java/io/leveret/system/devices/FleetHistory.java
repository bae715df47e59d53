package io.leveret.system.devices;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks what the clients of a {@link Fleet} observe.
 *
 * <ul>
 *   <li>Each subscriber receives every acknowledged message, and the will of every device that is gone.
 *   <li>A will is published once, and not after a normal DISCONNECT.
 *   <li>Neither a will nor an acknowledged message is first delivered after a newer message of its topic.
 *   <li>A new subscription gets retained values that are no older than the last acknowledged ones.
 *   <li>A publish that is sent after the CONNACK of a later connection is not acknowledged.
 *   <li>A persistent session is present after its first SUBACK.
 * </ul>
 *
 * Thread-safe and deterministic.
 */
final class FleetHistory {
    private final Set<Report> acknowledged = new LinkedHashSet<>();
    private final Set<Report> dueWills = new LinkedHashSet<>();
    private final Set<Report> discardedWills = new HashSet<>();
    private final Map<String, Report> lastAcknowledged = new HashMap<>();
    private final Map<String, Integer> currentConnections = new HashMap<>();
    private final Set<String> storedSessions = new HashSet<>();
    private final Map<String, Inbox> inboxes = new TreeMap<>();
    private final Set<String> violations = new LinkedHashSet<>();

    /** What a subscriber can rely on, besides receiving everything. */
    enum Guarantee {
        /** The members of a shared subscription receive concurrently. */
        UNORDERED,
        /** A subscriber that reconnects may get redeliveries. */
        ORDERED,
        /** A subscriber that reads only after the fault sees exactly what was enqueued. */
        EXACT
    }

    private record Inbox(Guarantee guarantee, Set<Report> received, Map<String, Report> newestByTopic) {}

    /** @param isSuperseded whether a later connection already had its CONNACK when this was sent */
    record Publish(Report report, boolean isSuperseded) {}

    synchronized void addSubscriber(String name, Guarantee guarantee) {
        inboxes.put(name, new Inbox(guarantee, new HashSet<>(), new HashMap<>()));
    }

    synchronized void onConnected(String clientId, int connection, boolean isSessionPresent) {
        currentConnections.put(clientId, connection);
        if (!isSessionPresent && storedSessions.contains(clientId)) {
            violations.add("lost session: " + clientId + " at connection " + connection);
        }
    }

    synchronized void onSessionStored(String clientId) {
        storedSessions.add(clientId);
    }

    synchronized Publish beginPublish(Report report, int connection) {
        return new Publish(report, connection < currentConnections.getOrDefault(report.device(), 0));
    }

    synchronized void onAcknowledged(Publish publish) {
        Report report = publish.report();
        if (publish.isSuperseded()) {
            violations.add("two owners: a superseded connection got a PUBACK for " + report);
        }
        acknowledged.add(report);
        lastAcknowledged.merge(report.topic(), report, Report::newer);
    }

    /** Records that a device has lost its connection, and will not return. */
    synchronized void onGone(Report will) {
        dueWills.add(will);
    }

    synchronized void onDisconnected(Report will) {
        discardedWills.add(will);
    }

    synchronized void onDelivered(String subscriber, Report report) {
        Inbox inbox = inboxes.get(subscriber);
        boolean isFirst = inbox.received().add(report);
        Report newest = inbox.newestByTopic().merge(report.topic(), report, Report::newer);
        boolean isLate = isFirst && inbox.guarantee() != Guarantee.UNORDERED && report.isOlderThan(newest);
        if (report.kind() != Report.Kind.OFFLINE) {
            if (isLate && acknowledged.contains(report)) {
                violations.add("reordered: %s got %s after %s".formatted(subscriber, report, newest));
            }
            return;
        }
        if (discardedWills.contains(report)) {
            violations.add("will after DISCONNECT: " + report);
        }
        if (!isFirst && inbox.guarantee() == Guarantee.EXACT) {
            violations.add("duplicate will: " + report);
        }
        if (isLate) {
            violations.add("late will: %s got %s after %s".formatted(subscriber, report, newest));
        }
    }

    /** Returns the oldest value of each topic that a subscription made after this call may get. */
    synchronized Collection<Report> minRetained() {
        return List.copyOf(lastAcknowledged.values());
    }

    /** Like {@link #minRetained}, once all wills have been published. */
    synchronized Collection<Report> finalRetained() {
        Map<String, Report> values = new HashMap<>(lastAcknowledged);
        dueWills.forEach(will -> values.put(will.topic(), will));
        return values.values();
    }

    synchronized void onRetainedRead(Collection<Report> minimums, Map<String, Report> valuesByTopic) {
        for (Report minimum : minimums) {
            Report value = valuesByTopic.get(minimum.topic());
            if (value == null || value.isOlderThan(minimum)) {
                violations.add("stale retained value: %s instead of %s".formatted(value, minimum));
            }
        }
    }

    synchronized List<Report> dueWills() {
        return List.copyOf(dueWills);
    }

    synchronized int acknowledgedCount() {
        return acknowledged.size();
    }

    /** Returns the messages and wills that the subscriber has yet to receive. */
    synchronized List<Report> missing(String subscriber) {
        Set<Report> received = inboxes.get(subscriber).received();
        return Stream.concat(dueWills.stream(), acknowledged.stream())
                .filter(report -> !received.contains(report))
                .toList();
    }

    /** Returns all violations, counting what is still missing as lost. */
    synchronized List<String> violations() {
        List<String> all = new ArrayList<>(violations);
        for (String subscriber : inboxes.keySet()) {
            List<Report> lost = missing(subscriber);
            if (!lost.isEmpty()) {
                all.add("lost: %s lacks %d, such as %s"
                        .formatted(
                                subscriber, lost.size(), lost.stream().limit(10).toList()));
            }
        }
        return all;
    }
}
