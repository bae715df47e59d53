package io.leveret.node.bridge.migration;

import io.leveret.model.PercentEncoding;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.bridge.BridgePlan;
import io.leveret.node.bridge.BrokerAddress;
import io.leveret.node.bridge.BrokerAddress.InvalidAddressException;
import io.leveret.node.bridge.Planner;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One bridge for each queue, while a {@link Migration} is under way. */
public final class Migrations implements Planner {
    /** The queue that {@code start} makes at both sides to see that a message gets through. */
    public static final String TEST_QUEUE = "leveret-migration-test";

    private static final String TASK_PREFIX = "migration ";

    private volatile boolean isUnderWay;

    @Override
    public Map<String, BridgePlan> plans(ClusterImage image) {
        Migration migration = Migration.of(image.definitions());
        isUnderWay = migration != null;
        if (migration == null) {
            return Map.of();
        }
        List<BoundedPattern> draining =
                migration.draining().stream().map(BoundedPattern::compile).toList();
        Map<String, BridgePlan> plans = new TreeMap<>();
        for (VhostName vhost : image.definitions().vhosts().keySet()) {
            List<BrokerAddress> there = addresses(migration, vhost);
            for (QueueDefinition each : image.definitions().queues(vhost).values()) {
                if (isLinked(each)) {
                    String name = each.name().value();
                    boolean isDraining =
                            name.equals(TEST_QUEUE) || draining.stream().anyMatch(pattern -> pattern.isIn(name));
                    plans.put(
                            TASK_PREFIX + vhost + '\0' + name,
                            new MigrationLink(each, there, migration.isBack(), isDraining));
                }
            }
        }
        return plans;
    }

    /** An exclusive queue belongs to one connection, and nobody can empty a stream. */
    private static boolean isLinked(QueueDefinition queue) {
        return !queue.isExclusive() && !"stream".equals(queue.arguments().get("x-queue-type"));
    }

    private static List<BrokerAddress> addresses(Migration migration, VhostName vhost) {
        String encoded = PercentEncoding.encode(vhost.value());
        List<BrokerAddress> addresses = new ArrayList<>();
        for (String broker : migration.brokers()) {
            try {
                addresses.add(BrokerAddress.parse(broker + "/" + encoded));
            } catch (InvalidAddressException e) {
                throw new IllegalStateException("addresses are checked before a migration starts", e);
            }
        }
        return addresses;
    }

    @Override
    public boolean isConcerned(ClusterDelta delta) {
        return isUnderWay
                && (!delta.definitions().equals(DefinitionsDelta.NONE)
                        || !delta.placements().isEmpty());
    }
}
