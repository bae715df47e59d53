package io.leveret.admin.safety;

import io.leveret.model.control.WhatIf.Effect;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Summarises how the queues would be affected if one node failed, assuming that the others keep the majority.
 *
 * @param leads number of queues that the node leads, excluding temporary ones
 * @param missingMessages number of messages that would be missing after failover; null if unknown for any queue
 */
public record NodeLoss(
        String node,
        int leads,
        Map<Effect, Integer> counts,
        @Nullable Long missingMessages) {

    public static NodeLoss of(String node, List<QueueSafety> queues) {
        Map<Effect, Integer> counts = queues.stream()
                .collect(Collectors.groupingBy(
                        queue -> queue.effectOfLosing(node), Collectors.summingInt(QueueSafety::count)));
        int leads = queues.stream()
                .filter(queue -> queue.isLedBy(node) && queue.effectOfLosing(node) != Effect.ENDS)
                .mapToInt(QueueSafety::count)
                .sum();
        List<QueueSafety> incomplete = queues.stream()
                .filter(queue -> queue.effectOfLosing(node) == Effect.INCOMPLETE)
                .toList();
        boolean isKnown =
                incomplete.stream().allMatch(queue -> queue.messagesOn().isEmpty() && queue.messagesAtRisk() != null);
        return new NodeLoss(
                node,
                leads,
                counts,
                isKnown
                        ? incomplete.stream()
                                .mapToLong(queue -> Objects.requireNonNull(queue.messagesAtRisk()) * queue.count())
                                .sum()
                        : null);
    }

    public int failOver() {
        return count(Effect.FAILS_OVER);
    }

    public int nack() {
        return count(Effect.NACKS);
    }

    public int incomplete() {
        return count(Effect.INCOMPLETE);
    }

    public int deleted() {
        return count(Effect.DELETED);
    }

    /** Returns the number of queues that would become unavailable, including those that would be deleted. */
    public int unavailable() {
        return count(Effect.STOPS) + deleted();
    }

    public boolean isHarmless() {
        return counts.keySet().stream().noneMatch(Effect::isHarmful);
    }

    private int count(Effect effect) {
        return counts.getOrDefault(effect, 0);
    }
}
