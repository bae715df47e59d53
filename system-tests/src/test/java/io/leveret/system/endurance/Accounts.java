package io.leveret.system.endurance;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Tracks each message from its first publish until it is acked or dead-lettered. Thread-safe and deterministic. It holds
 * only the open messages, and those of the last {@link #RETENTION_MILLIS}.
 */
final class Accounts {
    /** Longer than any fault and its recovery, which may redeliver an acked message. */
    static final long RETENTION_MILLIS = 600_000;

    /** The time after an outage in which a node may still pass on what it had before. */
    static final long STALE_MILLIS = 5_000;

    private static final int MAX_EXAMPLES = 10;
    private static final long NEVER = -1;

    private final LongSupplier clock;
    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private final Map<Flow, Map<String, Long>> counts = new EnumMap<>(Flow.class);
    private final List<String> violations = new ArrayList<>();
    /** The message that each ordered group has advanced to. */
    private final Map<String, Entry> groupHeads = new HashMap<>();

    private final List<LateDelivery> lateDeliveries = new ArrayList<>();

    /** A delivery after a later message of the same ordered group. */
    private record LateDelivery(Flow flow, int node, long millis, String description) {}

    private static final class Entry {
        final Message message;
        final long sentAt;
        long confirmedAt = NEVER;
        long deliveredAt = NEVER;
        int confirmingNode;
        int deliveries;
        int deliveredAttempt;
        boolean isSettled;
        boolean wasGroupHead;

        Entry(Message message, long sentAt) {
            this.message = message;
            this.sentAt = sentAt;
        }

        boolean isOpen() {
            return confirmedAt == NEVER || !(isSettled || message.hasExpiration());
        }

        long dueAt() {
            boolean isHeld = confirmedAt != NEVER && message.flow().has(Flow.Trait.BACKLOG);
            return isHeld ? confirmedAt + Flow.BACKLOG_MILLIS : sentAt;
        }

        @Override
        public String toString() {
            return message.id() + " sent " + Instant.ofEpochMilli(sentAt)
                    + (confirmedAt == NEVER
                            ? ""
                            : ", confirmed " + Instant.ofEpochMilli(confirmedAt) + " by rabbit" + confirmingNode)
                    + (deliveries == 0
                            ? ""
                            : ", delivered " + deliveries + " times until " + Instant.ofEpochMilli(deliveredAt));
        }
    }

    /** @param clock the wall clock in milliseconds, which the nodes' logs and TTLs also use */
    Accounts(LongSupplier clock) {
        this.clock = clock;
    }

    synchronized Message create(Flow flow) {
        Message message = new Message(flow, increment(flow, "sent"), 1);
        entries.put(message.id(), new Entry(message, clock.getAsLong()));
        return message;
    }

    synchronized void onConfirmed(Message message, int node) {
        Entry entry = entries.get(message.id());
        if (entry.confirmedAt == NEVER) {
            entry.confirmedAt = clock.getAsLong();
            entry.confirmingNode = node;
            increment(message.flow(), "confirmed");
        }
    }

    /**
     * Checks a delivery from an ordered queue. A message is known to precede its group's head in the queue if it was
     * delivered first, or was confirmed before the head was sent.
     */
    synchronized void checkOrder(Message message, int node) {
        Entry entry = entries.get(message.id());
        Entry head = groupHeads.get(message.group());
        if (entry == null || entry == head) {
            return;
        }
        if (entry.wasGroupHead || (head != null && entry.confirmedAt != NEVER && entry.confirmedAt < head.sentAt)) {
            long now = clock.getAsLong();
            String description = "out of order: at %s, rabbit%d delivered [%s] after [%s]"
                    .formatted(Instant.ofEpochMilli(now), node, entry, head);
            lateDeliveries.add(new LateDelivery(message.flow(), node, now, description));
        } else {
            entry.wasGroupHead = true;
            groupHeads.put(message.group(), entry);
            increment(message.flow(), "in order");
        }
    }

    /** Excuses the late deliveries of a node that was frozen or cut off in this time, and may have missed a failover. */
    synchronized void excuseStaleDeliveries(int node, long fromMillis, long toMillis) {
        for (Iterator<LateDelivery> iterator = lateDeliveries.iterator(); iterator.hasNext(); ) {
            LateDelivery late = iterator.next();
            if (late.node() == node && late.millis() >= fromMillis && late.millis() <= toMillis + STALE_MILLIS) {
                iterator.remove();
                increment(late.flow(), "stale");
            }
        }
    }

    /** Records a delivery that the consumer requeues or rejects. The message stays open. */
    synchronized void onFailed(Message message) {
        recordDelivery(message);
    }

    synchronized void onAcked(Message message) {
        recordDelivery(message).ifPresent(entry -> settle(entry, "acked"));
    }

    synchronized void onDeadLettered(Message message, String reason) {
        recordDelivery(message).ifPresent(entry -> {
            long age = entry.deliveredAt - entry.sentAt;
            if (!isPermitted(message, reason, age)) {
                addViolation("dead-lettered without cause: " + reason + ", " + entry);
            }
            settle(entry, reason);
        });
    }

    private static boolean isPermitted(Message message, String reason, long ageMillis) {
        Flow flow = message.flow();
        return switch (reason) {
            case "rejected" -> message.isInvalid();
            case "maxlen" -> flow.has(Flow.Trait.DROP_HEAD);
            case "expired" ->
                (flow.has(Flow.Trait.TTL) && ageMillis >= Flow.TTL_MILLIS)
                        || (flow.has(Flow.Trait.BACKLOG) && ageMillis >= Flow.BACKLOG_MILLIS);
            // Deliveries that are lost with a connection count too, so any message can reach the limit.
            case "delivery_limit" ->
                flow.has(Flow.Trait.RETRY) && ageMillis >= Flow.DELIVERY_LIMIT * Flow.MIN_RETRY_MILLIS;
            default -> false;
        };
    }

    private Optional<Entry> recordDelivery(Message message) {
        Entry entry = entries.get(message.id());
        if (entry == null) {
            addViolation("resurrected: " + message + " at " + Instant.ofEpochMilli(clock.getAsLong()));
            return Optional.empty();
        }
        if (message.flow().has(Flow.Trait.DEDUPLICATION)
                && entry.deliveries > 0
                && entry.deliveredAttempt != message.attempt()) {
            addViolation("enqueued twice: attempts %d and %d of %s"
                    .formatted(entry.deliveredAttempt, message.attempt(), entry));
        }
        entry.deliveries++;
        entry.deliveredAttempt = message.attempt();
        entry.deliveredAt = clock.getAsLong();
        return Optional.of(entry);
    }

    private void settle(Entry entry, String outcome) {
        increment(entry.message.flow(), entry.isSettled ? "duplicates" : outcome);
        entry.isSettled = true;
    }

    synchronized long increment(Flow flow, String counter) {
        return counts.computeIfAbsent(flow, key -> new TreeMap<>()).merge(counter, 1L, Long::sum);
    }

    synchronized Map<String, Long> counts(Flow flow) {
        return new TreeMap<>(counts.getOrDefault(flow, Map.of()));
    }

    /** Describes the messages that were due by this time, and still lack a confirm or an outcome. */
    synchronized List<String> overdue(long millis) {
        Map<String, List<Entry>> groups = entries.values().stream()
                .filter(entry -> entry.isOpen() && entry.dueAt() <= millis)
                .collect(Collectors.groupingBy(entry ->
                        (entry.confirmedAt == NEVER ? "unconfirmed: " : "lost or stuck: ") + entry.message.flow()));
        List<String> lines = new ArrayList<>();
        groups.forEach((title, open) -> lines.add("%s, %d messages up to %s, such as %s"
                .formatted(
                        title,
                        open.size(),
                        open.get(open.size() - 1),
                        open.stream().limit(MAX_EXAMPLES).toList())));
        return lines;
    }

    /** Removes the closed entries whose retention has ended by this time. */
    synchronized void evict(long millis) {
        for (Iterator<Entry> iterator = entries.values().iterator(); iterator.hasNext(); ) {
            Entry entry = iterator.next();
            if (!entry.isOpen() && Math.max(entry.confirmedAt, entry.deliveredAt) + RETENTION_MILLIS <= millis) {
                iterator.remove();
                if (!entry.isSettled) {
                    settle(entry, "discarded");
                }
            }
        }
    }

    synchronized void addViolation(String violation) {
        if (violations.size() < MAX_EXAMPLES) {
            violations.add(violation);
        }
    }

    /** Returns the first violations since the last call. */
    synchronized List<String> takeViolations() {
        lateDeliveries.forEach(late -> addViolation(late.description()));
        lateDeliveries.clear();
        List<String> taken = List.copyOf(violations);
        violations.clear();
        return taken;
    }
}
