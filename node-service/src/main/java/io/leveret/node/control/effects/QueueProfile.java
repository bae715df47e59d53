package io.leveret.node.control.effects;

import io.leveret.model.definition.DelayedRetry;
import io.leveret.model.definition.HaMode;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.ResolvedSettings;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.queue.Deduplication;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.control.view.EffectiveSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings that the queues with equal arguments and policies share. {@link VhostState} creates one instance for
 * each combination, so profiles compare by identity. The destination of dead letters is left to each queue, because
 * many applications give each queue its own. Immutable.
 */
final class QueueProfile {
    static final String REJECTED = "rejected";
    static final String EXPIRED = "expired";
    static final String MAXLEN = "maxlen";
    static final String DELIVERY_LIMIT = "delivery_limit";

    private static final List<String> DESTINATION_ARGUMENTS =
            List.of(PolicyKey.DEAD_LETTER_EXCHANGE.argument(), PolicyKey.DEAD_LETTER_ROUTING_KEY.argument());

    final ResolvedSettings resolved;
    final EffectiveSettings effective;
    final QueueSettings settings;
    final @Nullable Deduplication deduplication;
    final @Nullable MirroringPolicy mirroring;
    final boolean countsCleanClose;

    /** The reasons for which a message can leave such a queue without an ack. Any message can have its own TTL. */
    final List<String> possibleReasons;

    /** Those of the possible reasons for which it dead-letters. */
    final List<String> sentReasons;

    /** @param queue any of the queues, with its {@link #sharedArguments} */
    QueueProfile(QueueDefinition queue, EffectivePolicy policy) {
        resolved = ResolvedSettings.of(queue, policy.definition());
        effective = EffectiveSettings.of(queue, policy);
        settings = QueueSettings.of(queue, policy.definition());
        deduplication = Deduplication.of(queue.arguments(), policy.definition());
        mirroring = policy.mirroring();
        countsCleanClose = DelayedRetry.countsCleanClose(queue.arguments(), policy.definition());
        List<String> reasons = new ArrayList<>(List.of(REJECTED, EXPIRED));
        if (isLimited() && settings.overflow() != QueueSettings.Overflow.REJECT_PUBLISH) {
            reasons.add(MAXLEN);
        }
        if (deliveryLimit() != QueueSettings.UNLIMITED) {
            reasons.add(DELIVERY_LIMIT);
        }
        possibleReasons = List.copyOf(reasons);
        reasons.retainAll(resolved.deadLetterReasons());
        sentReasons = List.copyOf(reasons);
    }

    /** Returns a queue's arguments, with a placeholder for the exchange and the routing key of its dead letters. */
    static Map<String, Object> sharedArguments(QueueDefinition queue) {
        Map<String, Object> arguments = queue.arguments();
        for (String name : DESTINATION_ARGUMENTS) {
            if (arguments.get(name) instanceof String) {
                arguments = new HashMap<>(arguments);
                arguments.put(name, "(own)");
            }
        }
        return arguments;
    }

    boolean isLimited() {
        return !settings.allows(QueueSettings.UNLIMITED, QueueSettings.UNLIMITED);
    }

    boolean dropsOldest() {
        return isLimited() && !settings.mayRefusePublishes();
    }

    /** Whether a message that exceeds the delivery limit stays in the queue until a target has it. */
    boolean keepsFailedMessages() {
        return settings.isAtLeastOnce() && settings.deadLetterReasons().deliveryLimit();
    }

    long deliveryLimit() {
        return settings.deliveryLimit() == QueueSettings.NOT_COUNTED
                ? QueueSettings.UNLIMITED
                : settings.deliveryLimit();
    }

    /** Returns the configured number of replicas, or {@link Integer#MAX_VALUE} for all nodes. */
    int replicas() {
        if (mirroring == null) {
            return 1;
        }
        return mirroring.mode() == HaMode.ALL
                ? Integer.MAX_VALUE
                : Math.max(mirroring.count(), mirroring.nodes().size());
    }
}
