package io.leveret.system.devices;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks that each QoS 2 subscriber receives every acknowledged message once, and in its publisher's order.
 *
 * <p>A message may arrive once more for each <em>exposed</em> attempt: one that had no PUBREC, and whose node had an
 * {@link Outage} before the publisher's next CONNACK. Thread-safe and deterministic.
 */
final class ExactlyOnceHistory {
    private static final int MAX_EXAMPLES = 10;

    private final Set<Report> acknowledged = new LinkedHashSet<>();
    private final Map<Report, List<Attempt>> failedAttempts = new HashMap<>();
    /** The number of copies of each message, in the order of their first delivery. */
    private final Map<String, Map<Report, Integer>> inboxes = new TreeMap<>();

    private record Attempt(int node, long from, long to) {
        boolean overlaps(Outage outage) {
            return node == outage.node() && from <= outage.to() && outage.from() <= to;
        }
    }

    synchronized void addSubscriber(String name) {
        inboxes.put(name, new LinkedHashMap<>());
    }

    /** Records that a message was sent to a node, and still had no PUBREC at the next CONNACK. */
    synchronized void onResent(Report report, int node, long sentAt, long reconnectedAt) {
        failedAttempts.computeIfAbsent(report, key -> new ArrayList<>()).add(new Attempt(node, sentAt, reconnectedAt));
    }

    synchronized void onAcknowledged(Report report) {
        acknowledged.add(report);
    }

    synchronized int acknowledgedCount() {
        return acknowledged.size();
    }

    synchronized void onDelivered(String subscriber, Report report) {
        inboxes.get(subscriber).merge(report, 1, Integer::sum);
    }

    synchronized List<Report> missing(String subscriber) {
        Map<Report, Integer> copies = inboxes.get(subscriber);
        return acknowledged.stream()
                .filter(report -> !copies.containsKey(report))
                .toList();
    }

    /** Returns all violations, counting what is still missing as lost. */
    synchronized List<String> violations(Collection<Outage> outages) {
        List<String> all = new ArrayList<>();
        inboxes.forEach((subscriber, copies) -> {
            describe(all, "QoS 2 lost", subscriber, missing(subscriber).stream());
            describe(all, "QoS 2 reordered", subscriber, overtaken(copies.keySet()).stream());
            describe(
                    all,
                    "QoS 2 duplicate",
                    subscriber,
                    copies.keySet().stream().filter(report -> copies.get(report) > 1 + exposures(report, outages)));
        });
        return all;
    }

    private List<Report> overtaken(Collection<Report> deliveries) {
        Map<String, Report> newest = new HashMap<>();
        List<Report> late = new ArrayList<>();
        for (Report report : deliveries) {
            if (report.isOlderThan(newest.merge(report.device(), report, Report::newer))
                    && acknowledged.contains(report)) {
                late.add(report);
            }
        }
        return late;
    }

    private long exposures(Report report, Collection<Outage> outages) {
        return failedAttempts.getOrDefault(report, List.of()).stream()
                .filter(attempt -> outages.stream().anyMatch(attempt::overlaps))
                .count();
    }

    private static void describe(List<String> violations, String kind, String subscriber, Stream<Report> reports) {
        List<Report> all = reports.toList();
        if (!all.isEmpty()) {
            violations.add("%s: %d at %s, such as %s"
                    .formatted(kind, all.size(), subscriber, all.subList(0, Math.min(all.size(), MAX_EXAMPLES))));
        }
    }

    synchronized String summary(Collection<Outage> outages) {
        Set<Report> repeated = new HashSet<>();
        inboxes.values()
                .forEach(copies -> copies.keySet().stream()
                        .filter(report -> copies.get(report) > 1)
                        .forEach(repeated::add));
        List<Report> exposed = failedAttempts.keySet().stream()
                .filter(report -> exposures(report, outages) > 0)
                .toList();
        return "QoS 2: %d acknowledged, %d resent, %d of them after an outage of their node, of which %d arrived twice"
                .formatted(
                        acknowledged.size(),
                        failedAttempts.size(),
                        exposed.size(),
                        exposed.stream().filter(repeated::contains).count());
    }
}
