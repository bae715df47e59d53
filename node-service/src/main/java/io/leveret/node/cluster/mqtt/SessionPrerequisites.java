package io.leveret.node.cluster.mqtt;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.MqttQueues;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ConnectionEpochs;
import io.leveret.node.cluster.metadata.MetadataStore;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Commits what the first MQTT connections need: the vhost's queues, and this node's connection epoch. Thread-safe. */
final class SessionPrerequisites {
    private final MqttContext context;
    private final MetadataStore store;
    private final Map<QueueName, CompletableFuture<Void>> declarations = new ConcurrentHashMap<>();
    private @Nullable CompletableFuture<String> epoch;

    SessionPrerequisites(MqttContext context) {
        this.context = context;
        this.store = context.store();
    }

    /** Completes with the epoch. A {@link BrokerException} is final, and any other failure can be retried. */
    CompletionStage<String> ensure(VhostName vhost) {
        if (!store.cluster().isEnabled(Feature.MQTT)) {
            return CompletableFuture.failedFuture(refusal("MQTT needs the feature flag mqtt. Upgrade all nodes"));
        } else if (store.image().role(vhost) == VhostReplicationState.Role.PASSIVE) {
            return CompletableFuture.failedFuture(refusal(VhostReplicationState.passiveMessage(vhost)));
        }
        return CompletableFuture.allOf(declare(MqttQueues.sessions(vhost)), declare(MqttQueues.retained(vhost)))
                .thenCombine(epoch(), (ignored, name) -> name);
    }

    private CompletableFuture<Void> declare(QueueName queue) {
        if (store.image().queue(queue) != null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> declaration = declarations.computeIfAbsent(
                queue,
                name -> store.submit(MqttQueues.declaration(name))
                        .thenAccept(outcome -> {
                            if (outcome.isRefused()) {
                                throw refusal("cannot create queue " + name + ": "
                                        + outcome.requireRefusal().reason());
                            }
                        })
                        .toCompletableFuture());
        return declaration.whenComplete((ignored, failure) -> declarations.remove(queue, declaration));
    }

    private synchronized CompletionStage<String> epoch() {
        if (epoch == null
                || epoch.isCompletedExceptionally()
                || (epoch.isDone() && !context.isActive(epoch.getNow("")))) {
            String name = ConnectionEpochs.newName(context.randomness());
            // The barrier lets every leader with a routing lease treat an unknown epoch as ended.
            epoch = store.propose(new ClusterCommand.TakeTask(name, store.localNode(), store.boot()))
                    .thenCompose(outcome -> store.whenPropagated())
                    .thenApply(ignored -> name)
                    .toCompletableFuture();
        }
        return epoch;
    }

    private static BrokerException refusal(String reason) {
        return new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, reason);
    }
}
