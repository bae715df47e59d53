package io.leveret.node.control.effects;

import io.leveret.model.control.Behaviour;
import io.leveret.model.control.QueueMeasure;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reports the deleted queues and exchanges of a vhost, and the deletion of the vhost itself. Deterministic. */
final class DeletionEffects {
    private static final Wording DELETED = Wording.of("will be deleted");

    private DeletionEffects() {}

    static void addTo(EffectList effects, VhostChange change, LiveFacts facts) {
        if (change.after.image.vhost(change.vhost) == null) {
            Wording wording =
                    Wording.of("will be deleted with all its queues, exchanges, policies, parameters and permissions");
            effects.group(Effect.ofDeletion(
                            Behaviour.VHOST_DELETED, SettingsChange.VHOST, wording.counting("connection")))
                    .add(change.vhost.value(), facts.countConnections(null, change.vhost));
        } else if (change.changesExchanges) {
            EffectList.Group exchanges = effects.group(Effect.ofDeletion(
                    Behaviour.EXCHANGE_DELETED,
                    SettingsChange.EXCHANGE,
                    DELETED.plus(", so publishing there will fail")));
            change.before.exchanges().keySet().stream()
                    .filter(name -> !change.after.exchanges().containsKey(name))
                    .forEach(exchanges::add);
        }
        Map<String, QueueDefinition> remaining = change.after.image.allQueues(change.vhost);
        List<String> queues = change.before.image.allQueues(change.vhost).keySet().stream()
                .filter(name -> !remaining.containsKey(name))
                .toList();
        if (!queues.isEmpty()) {
            addQueues(effects, queues, facts.statistics(change.vhost, queues));
        }
    }

    private static void addQueues(EffectList effects, List<String> queues, LiveFacts.Statistics statistics) {
        EffectList.Group withMessages = group(effects, Behaviour.MESSAGES_DELETED, DELETED.counting("message"));
        EffectList.Group withConsumers = group(
                effects,
                Behaviour.CONSUMERS_CANCELLED,
                DELETED.plus(", which cancels every consumer").counting("consumer"));
        EffectList.Group unused =
                group(effects, Behaviour.QUEUE_DELETED, Wording.of("without messages or consumers will be deleted"));
        for (String queue : queues) {
            Long messages = count(statistics, queue, QueueMeasure.MESSAGES);
            boolean mayHaveMessages = messages == null || messages > 0;
            if (mayHaveMessages) {
                withMessages.add(queue, messages);
            }
            if (!QueueKind.of(queue).isInternal()) {
                Long consumers = count(statistics, queue, QueueMeasure.CONSUMERS);
                if (consumers == null || consumers > 0) {
                    withConsumers.add(queue, consumers);
                } else if (!mayHaveMessages) {
                    unused.add(queue);
                }
            }
        }
    }

    /** Returns null if the value is unknown, which includes a stale zero. */
    private static @Nullable Long count(LiveFacts.Statistics statistics, String queue, QueueMeasure measure) {
        Long value = statistics.get(queue, measure);
        return value != null && value == 0 && statistics.mayBeStale() ? null : value;
    }

    private static EffectList.Group group(EffectList effects, Behaviour behaviour, Wording wording) {
        return effects.group(Effect.ofDeletion(behaviour, SettingsChange.QUEUE, wording));
    }
}
