package io.leveret.system.workload;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * What clients did and saw while something broke, and the judgement on it. The value of a message is the name of the
 * channel that published it and its number on that channel. Times are those of {@link System#nanoTime}. Thread-safe.
 */
public final class History {
    /** An ack this long before the last confirmed publish before the fault has reached the mirrors, too. */
    private static final long SETTLED_NANOS = TimeUnit.SECONDS.toNanos(1);

    public enum Answer {
        NONE,
        ACK,
        NACK,
        RETURNED
    }

    /** A message that a client has sent. */
    public static final class Publish {
        public final String value;
        public final String queue;
        public final int node;
        public final long sent = System.nanoTime();
        volatile Answer answer = Answer.NONE;
        volatile long answered;

        private Publish(String value, String queue, int node) {
            this.value = value;
            this.queue = queue;
            this.node = node;
        }

        void answer(Answer given) {
            if (answer == Answer.NONE) { // a returned message gets an ack, too
                answered = System.nanoTime();
                answer = given;
            }
        }

        public byte[] body() {
            return (value + "|" + queue).getBytes(StandardCharsets.UTF_8);
        }
    }

    /** A message that a client has received, and when it acked it, or 0. */
    static final class Delivery {
        final String value;
        final String queue;
        final String channel;
        final boolean isRedelivered;
        final long received = System.nanoTime();
        volatile long acked;

        private Delivery(String value, String queue, String channel, boolean isRedelivered) {
            this.value = value;
            this.queue = queue;
            this.channel = channel;
            this.isRedelivered = isRedelivered;
        }
    }

    private final Map<String, Publish> published = new ConcurrentHashMap<>();
    private final Queue<Delivery> deliveries = new ConcurrentLinkedQueue<>();

    Publish publish(String value, String queue, int node) {
        Publish publish = new Publish(value, queue, node);
        published.put(value, publish);
        return publish;
    }

    Delivery delivery(byte[] body, String queue, String channel, boolean isRedelivered) {
        String text = new String(body, StandardCharsets.UTF_8);
        int end = text.indexOf('|');
        boolean isWhole = end > 0 && text.substring(end + 1).equals(queue);
        Delivery delivery = new Delivery(isWhole ? text.substring(0, end) : text, queue, channel, isRedelivered);
        deliveries.add(delivery);
        return delivery;
    }

    public long confirmed() {
        return published.values().stream()
                .filter(each -> each.answer == Answer.ACK)
                .count();
    }

    /** How many confirmed messages no client has received yet. */
    public long missing() {
        return undelivered().size();
    }

    /** The confirmed messages that no client has received yet. */
    public List<Publish> undelivered() {
        Set<String> received = deliveries.stream().map(each -> each.value).collect(Collectors.toSet());
        return published.values().stream()
                .filter(each -> each.answer == Answer.ACK && !received.contains(each.value))
                .toList();
    }

    public List<Publish> answered(Answer answer) {
        return published.values().stream().filter(each -> each.answer == answer).toList();
    }

    /** A sentence for each message that came from a queue to which nobody had published it. */
    public List<String> unexpected() {
        return deliveries.stream()
                .filter(each -> !isExpected(each))
                .map(each -> "unexpected: " + each.value + " came from " + each.queue)
                .distinct()
                .toList();
    }

    private boolean isExpected(Delivery delivery) {
        Publish publish = published.get(delivery.value);
        return publish != null && publish.queue.equals(delivery.queue);
    }

    /** How many deliveries there were beyond the first one of each message. */
    public long repeated() {
        return deliveries.size()
                - deliveries.stream().map(each -> each.value).distinct().count();
    }

    /** When the last message came, or 0. */
    public long lastDelivery() {
        return deliveries.stream().mapToLong(each -> each.received).max().orElse(0);
    }

    /** The longest time in which no publish to the queue was confirmed, in milliseconds. */
    public long longestGapMillis(String queue, long from, long to) {
        LongStream confirms = published.values().stream()
                .filter(publish -> publish.queue.equals(queue) && publish.answer == Answer.ACK)
                .mapToLong(publish -> publish.answered);
        return Gaps.longest(confirms, from, to).toMillis();
    }

    /** The longest time that a publish has waited for its confirm, of those sent since then, in milliseconds. */
    public long slowestConfirmMillis(long from) {
        return millis(published.values().stream()
                .filter(each -> each.answer == Answer.ACK && each.sent >= from)
                .mapToLong(each -> each.answered - each.sent)
                .max()
                .orElse(0));
    }

    /** How many publishes were confirmed in each stretch of time of this length. */
    public int[] confirms(long from, long to, long stretch) {
        int[] counts = new int[(int) ((to - from) / stretch)];
        published.values().stream()
                .filter(each -> each.answer == Answer.ACK && each.answered >= from)
                .mapToLong(each -> (each.answered - from) / stretch)
                .filter(each -> each < counts.length)
                .forEach(each -> counts[(int) each]++);
        return counts;
    }

    /**
     * Everything that must not happen, one sentence each.
     *
     * @param fault when the fault began
     */
    public List<String> problems(long fault) {
        Map<String, List<Delivery>> received = new TreeMap<>();
        deliveries.stream()
                .sorted(Comparator.comparingLong(each -> each.received))
                .forEach(each -> received.computeIfAbsent(each.value, value -> new ArrayList<>())
                        .add(each));
        List<String> found = new ArrayList<>(unexpected());
        for (Publish each : published.values()) {
            if (each.answer == Answer.ACK && !received.containsKey(each.value)) {
                found.add("lost: " + each.value + " in " + each.queue + ", confirmed " + millis(each.answered - fault)
                        + " ms after the fault");
            } else if (each.answer == Answer.RETURNED) {
                found.add("returned: " + each.value + ", though " + each.queue + " exists");
            }
        }
        Map<String, Long> settled = settledUntil(fault);
        received.forEach((value, all) -> {
            Publish publish = published.get(value);
            if (publish != null) {
                repeated(all, settled.getOrDefault(publish.queue, Long.MIN_VALUE), publish, found);
            }
        });
        disordered(found);
        return found;
    }

    private static void repeated(List<Delivery> all, long settled, Publish publish, List<String> found) {
        boolean isMarked = all.get(0).isRedelivered;
        for (int i = 1; i < all.size(); i++) {
            Delivery before = all.get(i - 1);
            Delivery each = all.get(i);
            isMarked |= each.isRedelivered;
            if (!isMarked) {
                found.add("repeated without a mark: " + each.value + " in " + each.queue + ", to " + before.channel
                        + " and " + each.channel);
            }
            boolean isConfirmed = publish.answer == Answer.ACK && publish.answered < settled;
            if (isConfirmed && before.acked != 0 && before.acked < settled && each.received > before.acked) {
                found.add("resurrected: " + each.value + " in " + each.queue + ", acked by " + before.channel);
            }
        }
    }

    /** For each queue the time until which acks are as safe as messages. */
    private Map<String, Long> settledUntil(long fault) {
        Map<String, Long> until = new HashMap<>();
        for (Publish each : published.values()) {
            if (each.answer == Answer.ACK && each.answered < fault) {
                until.merge(each.queue, each.sent - SETTLED_NANOS, Math::max);
            }
        }
        return until;
    }

    /** Messages of one channel come to a consumer in their order, but for redelivered ones. */
    private void disordered(List<String> found) {
        Map<String, Integer> last = new HashMap<>();
        for (Delivery each : deliveries) {
            int dot = each.value.lastIndexOf('.');
            if (each.isRedelivered || !published.containsKey(each.value)) {
                continue;
            }
            int number = Integer.parseInt(each.value.substring(dot + 1));
            String stream = each.value.substring(0, dot) + " " + each.queue + " " + each.channel;
            Integer before = last.put(stream, number);
            if (before != null && before > number) {
                found.add("out of order: " + each.value + " in " + each.queue + " came after number " + before);
            }
        }
    }

    /** The queues for which an isolated node and the others confirmed publishes at the same time. */
    public List<String> splitBrains(int isolated, long from, long to) {
        Map<String, @Nullable Span> own = new TreeMap<>();
        Map<String, @Nullable Span> others = new TreeMap<>();
        for (Publish each : published.values()) {
            if (each.answer == Answer.ACK && each.sent > from && each.answered < to) {
                (each.node == isolated ? own : others)
                        .merge(each.queue, new Span(each.answered, each.answered), Span::with);
            }
        }
        List<String> found = new ArrayList<>();
        own.forEach((queue, span) -> {
            Span other = others.get(queue);
            if (span != null && other != null && span.overlaps(other)) {
                found.add("split brain: " + queue + " took publishes on both sides");
            }
        });
        return found;
    }

    private record Span(long first, long last) {
        Span with(Span other) {
            return new Span(Math.min(first, other.first), Math.max(last, other.last));
        }

        boolean overlaps(Span other) {
            return first < other.last && other.first < last;
        }
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
