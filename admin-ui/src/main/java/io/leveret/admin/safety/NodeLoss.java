package io.leveret.admin.safety;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The consequences for all queues if one running node is lost, and the others keep the majority.
 *
 * @param leads queues that the node leads, without temporary ones
 * @param failOver queues that a mirror leads from then on, without a loss
 * @param nack queues that lose nothing, but then have too few copies in sync to confirm; the node may be their mirror
 * @param loseMessages queues that a mirror leads from then on, but without some messages
 * @param away queues that are unavailable until the node is back
 * @param gone queues that are lost forever: transient ones without a mirror
 * @param messagesLost the number of lost messages, as far as it is known
 */
public record NodeLoss(
        String node, int leads, int failOver, int nack, int loseMessages, int away, int gone, long messagesLost) {

    public static NodeLoss of(String node, List<QueueSafety> queues) {
        Map<QueueSafety.Effect, Integer> counts = new EnumMap<>(QueueSafety.Effect.class);
        long messages = 0;
        int leads = 0;
        for (QueueSafety queue : queues) {
            QueueSafety.Effect effect = queue.effectOfLosing(node);
            counts.merge(effect, queue.count(), Integer::sum);
            leads += queue.isLastinglyLedBy(node) ? queue.count() : 0;
            Long atRisk = effect == QueueSafety.Effect.LOSES_MESSAGES ? queue.messagesAtRisk() : null;
            messages += atRisk == null ? 0 : atRisk * queue.count();
        }
        int failOver = counts.getOrDefault(QueueSafety.Effect.FAILS_OVER, 0);
        int nack = counts.getOrDefault(QueueSafety.Effect.NACKS, 0);
        int lose = counts.getOrDefault(QueueSafety.Effect.LOSES_MESSAGES, 0);
        int away = counts.getOrDefault(QueueSafety.Effect.AWAY, 0);
        int gone = counts.getOrDefault(QueueSafety.Effect.GONE, 0);
        return new NodeLoss(node, leads, failOver, nack, lose, away, gone, messages);
    }

    public int unavailable() {
        return away + gone;
    }

    public boolean isHarmless() {
        return nack == 0 && loseMessages == 0 && unavailable() == 0;
    }
}
