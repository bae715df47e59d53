package io.leveret.node.broker.discard;

import io.leveret.model.LosslessUtf8;
import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.DiscardView;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.Property;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The latest sampled discards of a node's queues and exchanges. Thread-safe. When its memory is exhausted, it evicts
 * the samples of the owner that has gone longest without a discard.
 */
public final class DiscardSamples {
    /** The limit is per reason, so that a flood of expired messages does not hide a rejected one. */
    static final int MAX_PER_REASON = 10;

    /** The objects of a sample and of its owner's entry, excluding the characters of their strings. */
    private static final int OVERHEAD_BYTES = 400;

    private final long maxBytes;
    private final Map<Object, List<DiscardView>> byOwner = new LinkedHashMap<>();
    private long bytes;

    public DiscardSamples(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Creates a sample, which has no reference to the message's header or body. */
    static DiscardView sample(
            long timeMillis,
            MessageOutcome reason,
            @Nullable Message message,
            @Nullable DiscardCause cause,
            @Nullable String target) {
        if (message == null) {
            return new DiscardView(timeMillis, reason.word(), null, null, null, cause, target);
        }
        String id = MessageProperties.of(message).text(Property.MESSAGE_ID);
        return new DiscardView(
                timeMillis,
                reason.word(),
                message.exchange(),
                LosslessUtf8.toDisplayString(message.routingKey()),
                id == null ? null : LosslessUtf8.toDisplayString(id),
                cause,
                target);
    }

    synchronized void add(Object owner, DiscardView sample) {
        List<DiscardView> samples = Objects.requireNonNullElseGet(byOwner.remove(owner), ArrayList::new);
        byOwner.put(owner, samples);
        samples.add(0, sample);
        bytes += sizeOf(sample);
        int count = 0;
        for (int i = 0; i < samples.size(); i++) {
            if (samples.get(i).reason().equals(sample.reason()) && ++count > MAX_PER_REASON) {
                bytes -= sizeOf(samples.remove(i));
                break;
            }
        }
        while (bytes > maxBytes) {
            remove(byOwner.keySet().iterator().next());
        }
    }

    /** Returns the samples of a queue or exchange, newest first. */
    synchronized List<DiscardView> get(Object owner) {
        return newestFirst(byOwner.getOrDefault(owner, List.of()).stream());
    }

    public static List<DiscardView> newestFirst(Stream<DiscardView> samples) {
        return samples.sorted(Comparator.comparingLong(DiscardView::timeMillis).reversed())
                .toList();
    }

    /** Adds to the current samples those of former leaders and boots that they lack. Returns them newest first. */
    public static List<DiscardView> withEarlier(List<DiscardView> current, List<DiscardView> logged) {
        Map<String, Integer> counts = new HashMap<>();
        List<DiscardView> all = new ArrayList<>(current);
        for (DiscardView sample : newestFirst(logged.stream())) {
            if (!current.contains(sample) && counts.merge(sample.reason(), 1, Integer::sum) <= MAX_PER_REASON) {
                all.add(sample);
            }
        }
        return newestFirst(all.stream());
    }

    synchronized void remove(Object owner) {
        List<DiscardView> samples = byOwner.remove(owner);
        if (samples != null) {
            bytes -= samples.stream().mapToLong(DiscardSamples::sizeOf).sum();
        }
    }

    static long sizeOf(DiscardView sample) {
        return OVERHEAD_BYTES
                + sizeOf(sample.exchange())
                + sizeOf(sample.routingKey())
                + sizeOf(sample.messageId())
                + sizeOf(sample.target())
                + sizeOf(sample.cause());
    }

    static long sizeOf(@Nullable DiscardCause cause) {
        return cause == null ? 0 : sizeOf(cause.policy()) + sizeOf(cause.value());
    }

    static long sizeOf(@Nullable String text) {
        return text == null ? 0 : (long) Character.BYTES * text.length();
    }
}
