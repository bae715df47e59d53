package io.leveret.node.mqtt;

import io.leveret.model.definition.BindingDefinition;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.mqtt.TopicMapping;
import io.leveret.node.broker.vhost.VirtualHost;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Moves the subscriptions of a resuming session to this node's {@link TopicMapping}, because its client will not
 * subscribe again. A session also remains a member of its old shared subscriptions, whose queues may still have
 * messages. Idempotent. Thread-safe.
 */
final class SubscriptionRemapper {
    private SubscriptionRemapper() {}

    /** Completes when all changes have ended. Binds before it unbinds, so that an interruption loses no subscription. */
    static CompletionStage<Void> remap(SessionContext session, DefinitionsImage image) {
        TopicMapping topics = session.config().topics();
        VirtualHost vhost = session.connection().vhost();
        String owner = session.connection().owner();
        List<BindingDefinition> outdated = Stream.of(0, 1)
                .map(qos -> session.connection().queueName(session.options().queue(qos)))
                .filter(queue -> image.owner(queue) == null)
                .flatMap(queue -> image.bindingsTo(queue).stream())
                .filter(binding -> binding.source().value().equals(topics.exchange())
                        && !topics.remap(binding).equals(binding))
                .toList();
        return changeAll(
                        outdated.stream().map(topics::remap).filter(binding -> !image.hasBinding(binding)),
                        binding -> vhost.bindQueue(
                                binding.destination().name(),
                                topics.exchange(),
                                binding.bindingKey(),
                                binding.arguments(),
                                owner))
                .thenCompose(ignored -> changeAll(
                        outdated.stream()
                                .filter(binding -> !binding.bindingKey().startsWith(TopicSubscription.SHARE_PREFIX)),
                        binding -> vhost.unbindQueue(
                                binding.destination().name(),
                                topics.exchange(),
                                binding.bindingKey(),
                                binding.arguments(),
                                owner)));
    }

    private static CompletionStage<Void> changeAll(
            Stream<BindingDefinition> bindings, Function<BindingDefinition, CompletionStage<?>> change) {
        return CompletableFuture.allOf(
                bindings.map(change).map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new));
    }
}
