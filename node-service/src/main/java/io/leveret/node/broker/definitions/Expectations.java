package io.leveret.node.broker.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.DiagnosisKind;
import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.MessageOutcome;
import io.leveret.model.view.SilenceKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides what is not a problem, because it is silenced or works as its user intended. The rules are listed in
 * docs/reference/problems.md. Deterministic.
 */
public record Expectations(DefinitionsImage image, long nowMillis) {
    /** The names that the broker and Spring AMQP generate for the reply queues of RPC clients. */
    private static final List<String> REPLY_PREFIXES = List.of("amq.gen-", "spring.gen-", "amq.rabbitmq.reply-to.");

    /**
     * Whether a diagnosis of the queue's backlog is expected. Internal queues have no consumers, but can fail to pass on
     * delayed messages. An MQTT session exists to keep messages while its client is offline.
     */
    public boolean isExpected(QueueName queue, DiagnosisKind kind) {
        return isPassive(queue.vhost())
                || (QueueKind.of(queue).isInternal() && kind != DiagnosisKind.DEAD_LETTERS_BLOCKED)
                || (kind == DiagnosisKind.NO_CONSUMER && MqttQueueNames.isSubscription(queue.value()))
                || hasSilence(queue.vhost(), queue.value(), new SilenceKind(kind, null));
    }

    /**
     * Whether the discards of a queue, or the unroutable messages of an exchange, are left out of every list. A passive
     * cluster only repeats the active one's discards, unless its own disks have failed.
     */
    public boolean isSilenced(VhostName vhost, String name, MessageOutcome reason) {
        SilenceKind kind = SilenceKind.of(reason);
        return (isPassive(vhost) && reason != MessageOutcome.CORRUPT)
                || hasSilence(vhost, name, kind)
                || hasSilence(vhost, name, new SilenceKind(kind.diagnosis(), null));
    }

    /**
     * Whether discards are the purpose of a feature. A TTL or a length limit does not qualify, because it is as often a
     * safeguard that should never apply.
     *
     * @param name the name of the queue or exchange, which may have been deleted
     * @param isTemporary whether the queue is or was exclusive or auto-delete
     */
    public static boolean isIntended(
            String name, MessageOutcome reason, @Nullable DiscardCause cause, boolean isTemporary) {
        boolean isMqttSession = name.startsWith(MqttQueueNames.SUBSCRIPTION_PREFIX);
        return switch (reason) {
            case DUPLICATE, RETURNED, QUEUE_AUTO_DELETED -> true;
            case QUEUE_EXPIRED -> isTemporary || isMqttSession || name.startsWith(MqttQueueNames.SHARED_PREFIX);
            case EXPIRED ->
                QueueKind.of(name).isCompacted()
                        || (isMqttSession && (cause == null || cause.source().equals(DiscardCause.MESSAGE)));
            case MAXLEN -> isMqttSession && name.endsWith("qos0");
            case REJECTED -> cause != null && cause.key().equals(PolicyKey.DEAD_LETTER_REASONS.key());
            default -> false;
        };
    }

    /**
     * Whether nobody misses a message that reached no queue: it was for a topic without subscribers, or is the reply to
     * an RPC client that has left.
     */
    public static boolean isUnwanted(ExchangeName exchange, String routingKey, boolean isForTopic) {
        return isForTopic
                || (exchange.value().isEmpty() && REPLY_PREFIXES.stream().anyMatch(routingKey::startsWith));
    }

    private boolean isPassive(VhostName vhost) {
        return image.role(vhost) == VhostReplicationState.Role.PASSIVE;
    }

    private boolean hasSilence(VhostName vhost, String name, SilenceKind kind) {
        Silence silence =
                image.silences.containsKey(vhost) ? image.silences(vhost).get(Silence.Key.of(vhost, name, kind)) : null;
        return silence != null && silence.isActive(nowMillis);
    }
}
