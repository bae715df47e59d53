package io.leveret.node.bridge.migration;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.BrokerAddress.InvalidAddressException;
import io.leveret.node.bridge.plan.Planner;
import io.leveret.node.bridge.plan.Plans;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Migration;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;

/**
 * Plans one bridge per queue while a {@link Migration} is in progress. Shovels and federation would republish, which
 * loses the exchange and routing key or reaches other queues. Copying RabbitMQ's files would need downtime, and
 * bridging both ways would bounce messages.
 */
public final class MigrationPlanner implements Planner {
    /** The queue that {@code migrate start} creates in both clusters, to verify that a message gets through. */
    public static final String TEST_QUEUE = "leveret-migration-test";

    private static final String TASK_PREFIX = "migration ";

    private static final String RECOVERY_HINT = "Run 'leveretctl migrate finish --force', and start again";

    private volatile boolean isInProgress;

    @Override
    public void plan(ClusterImage image, Plans plans) {
        Migration migration = image.definitions().internal().migration();
        isInProgress = migration != null;
        if (migration != null) {
            image.definitions().vhosts().keySet().forEach(vhost -> plan(migration, vhost, image.definitions(), plans));
        }
    }

    private static void plan(Migration migration, VhostName vhost, DefinitionsImage image, Plans plans) {
        List<QueueDefinition> queues = image.queues(vhost).values().stream()
                .filter(queue -> canMigrate(queue, migration.isReverse()))
                .toList();
        try {
            List<BrokerAddress> remote = addresses(migration, vhost);
            List<BoundedPattern> patterns = compileDrainPatterns(migration);
            for (QueueDefinition queue : queues) {
                String name = queue.name().value();
                boolean isDraining =
                        name.equals(TEST_QUEUE) || patterns.stream().anyMatch(pattern -> pattern.isIn(name));
                Plans.Subject subject = subject(queue);
                plans.tryPlan(
                        subject,
                        () -> plans.add(
                                subject.task(),
                                new MigrationLink(
                                        queue, remote, migration.isReverse(), isDraining, migration.author())));
            }
        } catch (BridgeException e) {
            queues.forEach(queue -> plans.recordFailure(subject(queue), e.getMessage() + ". " + RECOVERY_HINT));
        }
    }

    private static Plans.Subject subject(QueueDefinition queue) {
        QueueName name = queue.name();
        return new Plans.Subject(
                TASK_PREFIX + name.vhost() + '\0' + name.value(), "migration of queue", name.vhost(), name.value());
    }

    private static List<BoundedPattern> compileDrainPatterns(Migration migration) throws BridgeException {
        try {
            return migration.draining().stream().map(BoundedPattern::compile).toList();
        } catch (IllegalArgumentException e) {
            throw new BridgeException("the pattern of queues to drain is invalid or too complex");
        }
    }

    /**
     * Excludes exclusive queues, which belong to one connection, streams, which cannot be emptied, and delayed MQTT
     * wills, which only RabbitMQ can cancel. A rollback also excludes shared subscriptions, which RabbitMQ lacks.
     */
    private static boolean canMigrate(QueueDefinition queue, boolean isReverse) {
        boolean isWill = MqttQueueNames.isDelayedWill(queue.name().value())
                && queue.arguments().containsKey(PolicyKey.DEAD_LETTER_EXCHANGE.argument());
        return !queue.isExclusive()
                && !isWill
                && !(isReverse && MqttQueueNames.isShared(queue.name().value()))
                && !QueueType.STREAM.hasKeyword(queue.arguments().get(QueueType.ARGUMENT));
    }

    /** Returns the other cluster's valid AMQP addresses. Skips invalid ones, which release 0.3.0 may have stored. */
    public static List<BrokerAddress> addresses(Migration migration, VhostName vhost) throws BridgeException {

        List<BrokerAddress> addresses = new ArrayList<>();
        String error = "is missing";
        for (String broker : migration.brokers()) {
            try {
                BrokerAddress address = BrokerAddress.parse(broker).withDefaultVhost(vhost);
                if (!address.isLocal()) {
                    addresses.add(address);
                }
            } catch (InvalidAddressException e) {
                error = String.valueOf(e.getMessage());
            }
        }
        if (addresses.isEmpty()) {
            throw new BridgeException("the AMQP address of the other cluster " + error);
        }
        return addresses;
    }

    @Override
    public boolean isAffectedBy(ClusterDelta delta) {
        return isInProgress
                && (!delta.definitions().equals(DefinitionsDelta.NONE)
                        || !delta.placements().isEmpty());
    }
}
