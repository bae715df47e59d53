package io.leveret.node.broker.discard;

import io.leveret.model.VhostName;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.PolicyValues;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.ResolvedSettings;
import io.leveret.model.view.DiscardCause;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.message.Expiration;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import org.jspecify.annotations.Nullable;

/** Finds the setting of one queue or exchange that is responsible for a discard. Deterministic and immutable. */
record CauseResolver(DefinitionsImage image, VhostName vhost, ResolvedSettings settings, EffectivePolicy policy) {

    @SuppressWarnings("ReferenceEquality") // unchanged definitions are the same instance
    boolean isBasedOn(DefinitionsImage current) {
        return image == current;
    }

    /** Returns null if a limit no longer exists, as when a message expires by a policy that has been deleted. */
    @Nullable
    DiscardCause resolve(PolicyKey key, @Nullable Message message) {
        Object value = settings.value(key);
        long ownTtl = key == PolicyKey.MESSAGE_TTL && message != null
                ? Expiration.millis(MessageProperties.of(message))
                : Long.MAX_VALUE;
        if (ownTtl < (value instanceof Number ttl ? ttl.longValue() : Long.MAX_VALUE)) {
            return DiscardCause.ofExpiration(String.valueOf(ownTtl));
        } else if (value == null) {
            boolean isFallback = key == PolicyKey.DEAD_LETTER_EXCHANGE || key == PolicyKey.ALTERNATE_EXCHANGE;
            return isFallback ? new DiscardCause(DiscardCause.UNSET, null, key.key(), null) : null;
        } else if (settings.isFromArgument(key)) {
            String argument = key.hasArgument() ? key.argument() : key.key();
            return new DiscardCause(DiscardCause.ARGUMENT, null, argument, value.toString());
        }
        String name = policy.sources().get(key.key());
        String source = isFromOperator(name, key, value) ? DiscardCause.OPERATOR_POLICY : DiscardCause.POLICY;
        String text = key == PolicyKey.DEAD_LETTER_REASONS
                ? String.join(",", settings.deadLetterReasons())
                : value.toString();
        return new DiscardCause(source, name, key.key(), text);
    }

    /** Compares the value too, because a policy and an operator policy may have the same name. */
    private boolean isFromOperator(@Nullable String name, PolicyKey key, Object value) {
        PolicyDefinition operatorPolicy = name != null && name.equals(policy.operatorPolicy())
                ? image.operatorPolicies(vhost).get(name)
                : null;
        return operatorPolicy != null
                && value.equals(
                        PolicyValues.canonical(operatorPolicy.definition()).get(key.key()));
    }

    /** Returns the property for which a queue was lost with its node, or null if it is durable or unknown. */
    static @Nullable DiscardCause ofLoss(@Nullable QueueDefinition queue) {
        return queue == null || queue.isDurable()
                ? null
                : new DiscardCause(DiscardCause.QUEUE, null, "durable", "false");
    }
}
