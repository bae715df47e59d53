package io.leveret.system.routing;

import io.leveret.system.workload.Gaps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records what the applications sent and received, and checks it against one rule: a confirmed message that was published after
 * {@code bind-ok} is delivered to the bound queue, whichever other queues received it. If the consumer rejects it, it is then
 * delivered to the dead-letter queue.
 *
 * <p>The only excuses are {@link #mayBeUnbound} and {@link #mayBeLostInOutage}. Queue expiry is not one: a
 * round sets {@code x-expires} longer than its fault can leave a queue without a consumer.
 *
 * <p>Callers pass all times, as values of {@link System#nanoTime}. Thread-safe.
 */
public final class RoutingHistory {
    private static final long NEVER = Long.MAX_VALUE;
    private static final int MIN_PER_PUBLISHER = 10;
    private static final int MIN_THROUGH_NEW_BINDINGS = 20;
    private static final int MIN_DEAD_LETTERS = 3;

    /** A bind, unbind or publish. Without a positive response its outcome is unknown, and it may take effect at any later time. */
    static final class Request<T> {
        private final T subject;
        private final String client;
        private final long sent;
        private volatile long acknowledged = NEVER;

        private Request(T subject, String client, long sent) {
            this.subject = subject;
            this.client = client;
            this.sent = sent;
        }

        void acknowledge(long now) {
            acknowledged = now;
        }

        private boolean isAcknowledged() {
            return acknowledged != NEVER;
        }
    }

    /**
     * The result of a check. Messages count once for each queue.
     *
     * @param checked the required deliveries, including dead letters
     * @param duplicated the deliveries of a message from a queue after the first one. Publishers never resend.
     * @param violations a line for each group of lost or misrouted messages
     */
    public record Result(int checked, int lost, int lostDeadLetters, int duplicated, List<String> violations) {}

    /** A message in a queue. */
    private record Copy(String id, String queue) {}

    /** A copy that must be delivered, with the earliest bind that requires it. */
    private record Obligation(Copy copy, Request<Route> publish, Request<Binding> bind) {}

    private record Outage(long from, long to) {}

    private final List<Request<Binding>> binds = new ArrayList<>();
    private final Map<Binding, List<Request<Binding>>> unbinds = new HashMap<>();
    private final Map<String, Request<Route>> publishes = new LinkedHashMap<>();
    private final Map<Copy, Integer> deliveries = new HashMap<>();
    private final Set<Copy> rejections = new LinkedHashSet<>();
    /** By the queue that dead-lettered the message. */
    private final Map<Copy, Integer> deadLetters = new HashMap<>();

    private final List<Outage> outages = new ArrayList<>();

    synchronized Request<Binding> onBind(Binding binding, String client, long now) {
        Request<Binding> request = new Request<>(binding, client, now);
        binds.add(request);
        return request;
    }

    synchronized Request<Binding> onUnbind(Binding binding, String client, long now) {
        Request<Binding> request = new Request<>(binding, client, now);
        unbinds.computeIfAbsent(binding, key -> new ArrayList<>()).add(request);
        return request;
    }

    synchronized Request<Route> onPublish(String id, Route route, String client, long now) {
        Request<Route> request = new Request<>(route, client, now);
        publishes.put(id, request);
        return request;
    }

    synchronized void onDelivery(String id, String queue) {
        deliveries.merge(new Copy(id, queue), 1, Integer::sum);
    }

    synchronized void onReject(String id, String queue) {
        rejections.add(new Copy(id, queue));
    }

    synchronized void onDeadLetter(String id, String sourceQueue) {
        deadLetters.merge(new Copy(id, sourceQueue), 1, Integer::sum);
    }

    /** Records that all nodes were killed after {@code from}, and that none was started before {@code to}. */
    public synchronized void onOutage(long from, long to) {
        outages.add(new Outage(from, to));
    }

    /**
     * Excuse: an unbind may have taken effect between the bind and the routing of the message. A broker may route a message at any
     * time until it confirms it.
     */
    private boolean mayBeUnbound(Request<Binding> bind, Request<Route> publish) {
        return unbinds.getOrDefault(bind.subject, List.of()).stream()
                .anyMatch(unbind -> unbind.acknowledged > bind.sent && unbind.sent < publish.acknowledged);
    }

    /** Excuse: a non-durable exchange and its bindings do not survive an outage of the whole cluster. */
    private boolean mayBeLostInOutage(Request<Binding> bind, Request<Route> publish) {
        return !bind.subject.exchange().isDurable
                && outages.stream().anyMatch(outage -> bind.sent < outage.to && outage.from < publish.acknowledged);
    }

    private Collection<Obligation> obligations() {
        Map<Route, List<Request<Binding>>> matching = new HashMap<>();
        Map<Copy, Obligation> obligations = new LinkedHashMap<>();
        publishes.forEach((id, publish) -> {
            if (!publish.isAcknowledged()) {
                return;
            }
            for (Request<Binding> bind : matching.computeIfAbsent(publish.subject, this::bindsMatching)) {
                if (bind.acknowledged < publish.sent
                        && !mayBeUnbound(bind, publish)
                        && !mayBeLostInOutage(bind, publish)) {
                    obligations.computeIfAbsent(
                            new Copy(id, bind.subject.queue()), copy -> new Obligation(copy, publish, bind));
                }
            }
        });
        return obligations.values();
    }

    private List<Request<Binding>> bindsMatching(Route route) {
        return binds.stream().filter(bind -> bind.subject.matches(route)).toList();
    }

    /** An unconfirmed message may vanish with its rejection. */
    private List<Copy> requiredDeadLetters() {
        return rejections.stream()
                .filter(copy ->
                        publishes.containsKey(copy.id) && publishes.get(copy.id).isAcknowledged())
                .toList();
    }

    /** @param origin the time that the violations call 0 s */
    public synchronized Result check(long origin) {
        Collection<Obligation> obligations = obligations();
        List<Obligation> lost = obligations.stream()
                .filter(each -> !deliveries.containsKey(each.copy))
                .toList();
        List<Copy> required = requiredDeadLetters();
        List<Copy> lostDeadLetters =
                required.stream().filter(each -> !deadLetters.containsKey(each)).toList();
        List<String> violations = new ArrayList<>();
        lost.stream()
                .collect(Collectors.groupingBy(Obligation::bind, LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(group -> violations.add(describeLoss(group, origin)));
        violations.addAll(describe("lost dead letters of", lostDeadLetters.stream()));
        violations.addAll(describe(
                "never published, but delivered from",
                deliveries.keySet().stream().filter(each -> !publishes.containsKey(each.id))));
        violations.addAll(describe("misrouted to", misrouted()));
        violations.addAll(describe(
                "dead-lettered without a rejection by",
                deadLetters.keySet().stream().filter(each -> !rejections.contains(each))));
        int duplicated = Stream.concat(deliveries.values().stream(), deadLetters.values().stream())
                .mapToInt(count -> count - 1)
                .sum();
        return new Result(
                obligations.size() + required.size(), lost.size(), lostDeadLetters.size(), duplicated, violations);
    }

    /** The delivered copies whose queue never had a matching binding. */
    private Stream<Copy> misrouted() {
        Map<Route, List<Request<Binding>>> matching = new HashMap<>();
        return deliveries.keySet().stream()
                .filter(copy -> publishes.containsKey(copy.id)
                        && matching.computeIfAbsent(publishes.get(copy.id).subject, this::bindsMatching).stream()
                                .noneMatch(bind -> bind.subject.queue().equals(copy.queue)));
    }

    private static List<String> describe(String violation, Stream<Copy> copies) {
        return copies.collect(Collectors.groupingBy(Copy::queue, TreeMap::new, Collectors.toList())).values().stream()
                .map(group ->
                        "%s %s: %d, such as %s".formatted(violation, group.get(0).queue, group.size(), group.get(0).id))
                .toList();
    }

    private static String describeLoss(List<Obligation> group, long origin) {
        Obligation first = group.get(0);
        return String.format(
                Locale.ROOT,
                "lost on the way to %s: %d from %s. %s sent the bind at %.2f s, and had bind-ok at %.2f s. The first was %s to %s,"
                        + " sent at %.2f s and confirmed at %.2f s. The last was sent at %.2f s",
                first.copy.queue,
                group.size(),
                group.stream().map(each -> each.publish.client).distinct().toList(),
                first.bind.client,
                (first.bind.sent - origin) / 1e9,
                (first.bind.acknowledged - origin) / 1e9,
                first.copy.id,
                first.publish.subject,
                (first.publish.sent - origin) / 1e9,
                (first.publish.acknowledged - origin) / 1e9,
                (group.get(group.size() - 1).publish.sent - origin) / 1e9);
    }

    /** What these clients have yet to do, counted from this time, before a check without violations means something. */
    synchronized List<String> coverageGaps(List<String> publishers, List<String> binders, long from) {
        Collection<Obligation> obligations = obligations();
        List<String> gaps = new ArrayList<>();
        for (String client : publishers) {
            long count = count(obligations, each -> each.publish.client.equals(client) && each.publish.sent > from);
            gaps.addAll(require(MIN_PER_PUBLISHER, count, "messages of " + client));
        }
        for (String client : binders) {
            long count = count(binds, each -> each.client.equals(client) && each.sent > from && each.isAcknowledged());
            gaps.addAll(require(1, count, "binds of " + client));
        }
        long rejected = count(requiredDeadLetters(), each -> publishes.get(each.id).sent > from);
        gaps.addAll(require(MIN_DEAD_LETTERS, rejected, "dead letters"));
        gaps.addAll(newBindingGaps(from, NEVER));
        return gaps;
    }

    /** Reports if too few messages were checked whose bind and publish were both sent in this period. */
    public synchronized List<String> newBindingGaps(long from, long to) {
        long count = count(obligations(), each -> each.bind.sent > from && each.publish.sent < to);
        return require(MIN_THROUGH_NEW_BINDINGS, count, "messages through new bindings");
    }

    private static <T> long count(Collection<T> all, Predicate<T> filter) {
        return all.stream().filter(filter).count();
    }

    private static List<String> require(int min, long count, String what) {
        return count < min ? List.of("too little was checked: %d of %d %s".formatted(count, min, what)) : List.of();
    }

    /**
     * The longest time without a confirm, through any node, for the durable fanout exchange. Its messages go to queues that were
     * declared through every node, so the slowest of these counts.
     */
    public synchronized Duration longestConfirmPause(long from, long to) {
        return longestPause(
                publishes.values().stream().filter(each -> each.subject.exchange() == Exchange.DURABLE_FANOUT),
                from,
                to);
    }

    /** The longest time without a {@code bind-ok} through any node. */
    public synchronized Duration longestBindPause(long from, long to) {
        return longestPause(binds.stream(), from, to);
    }

    private static <T> Duration longestPause(Stream<Request<T>> requests, long from, long to) {
        return Gaps.longest(requests.mapToLong(each -> each.acknowledged), from, to);
    }
}
