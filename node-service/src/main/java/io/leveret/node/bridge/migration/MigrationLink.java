package io.leveret.node.bridge.migration;

import io.leveret.model.QueueName;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.bridge.plan.AckMode;
import io.leveret.node.bridge.plan.BridgeEndpoints;
import io.leveret.node.bridge.plan.BridgePermissions;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.Declarations;
import io.leveret.node.bridge.plan.ExchangeSpec;
import io.leveret.node.bridge.plan.MessageTransformer;
import io.leveret.node.bridge.plan.SourceSettings;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.bridge.plan.TargetSettings;
import io.leveret.node.bridge.plan.UpstreamBinding;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The bridge between a local queue and the queue of the same name in the other cluster.
 *
 * @param remoteAddresses the addresses of the other cluster, including the vhost
 * @param isReverse whether messages move from this cluster back to the other one
 */
public record MigrationLink(
        QueueDefinition queue,
        List<BrokerAddress> remoteAddresses,
        boolean isReverse,
        boolean isDraining,
        @Nullable Creator author)
        implements BridgePlan {
    /** The connection name that the other cluster displays. */
    public static final String CONNECTION_NAME = "Leveret migration";

    private static final int PREFETCH = 1_000;
    private static final int RECONNECT_SECONDS = 2;
    /** A low consumer priority, so that the source's own clients are served first. */
    private static final Map<String, Object> LOW_PRIORITY = Map.of("x-priority", -1);

    public QueueName name() {
        return queue.name();
    }

    private List<BrokerAddress> localAddresses() {
        return List.of(BrokerAddress.local(name().vhost()));
    }

    @Override
    public Label label() {
        return new Label(Kind.MIGRATION, name().vhost(), name().value(), "");
    }

    @Override
    public String displayName() {
        return "the migration of queue '" + name().value() + "' in vhost '" + name().vhost() + "'";
    }

    @Override
    public String connectionName() {
        return CONNECTION_NAME;
    }

    @Override
    public String consumerTag() {
        return "leveret-migration";
    }

    @Override
    public SourceSettings source() {
        SourceSpec spec = new SourceSpec.ExistingQueue(name().value(), queue.isAutoDelete());
        return new SourceSettings(
                isReverse ? localAddresses() : remoteAddresses,
                spec,
                LOW_PRIORITY,
                PREFETCH,
                SourceSettings.UNLIMITED,
                true);
    }

    @Override
    public TargetSettings target() {
        return new TargetSettings(
                isReverse ? remoteAddresses : localAddresses(), name().value(), null, queue.arguments(), !isReverse);
    }

    @Override
    public Declarations targetDeclarations() {
        String name = name().value();
        if (!isReverse || !MqttQueueNames.isSubscription(name)) {
            return Declarations.NONE;
        }
        String exchange = MigrationTransformers.SESSION_EXCHANGE;
        // Overrides a policy's alternate exchange, so that a message is returned if its binding is missing.
        Map<String, Object> arguments = Map.of("alternate-exchange", exchange);
        return new Declarations(List.of(
                new Declarations.QueueStep(new SourceSpec.Queue(name, true, false, queue.arguments())),
                new Declarations.ExchangeStep(new ExchangeSpec(exchange, "direct", true, true, false, arguments)),
                new Declarations.BindingStep(exchange, name, true, new UpstreamBinding(name, Map.of()))));
    }

    @Override
    public boolean isCompatibleWith(BridgePlan running) {
        return running instanceof MigrationLink link
                && equals(new MigrationLink(link.queue, link.remoteAddresses, link.isReverse, isDraining, author));
    }

    /** A queue must not expire here while its clients and backlog may still be in the other cluster. */
    @Override
    public boolean keepsTargetAlive() {
        return !name().value().equals(MigrationPlanner.TEST_QUEUE);
    }

    @Override
    public AckMode ackMode() {
        return AckMode.ON_CONFIRM;
    }

    @Override
    public int reconnectSeconds() {
        return RECONNECT_SECONDS;
    }

    /** Requires the administrator tag rather than vhost permissions, because a migration spans all vhosts. */
    @Override
    public void checkCreatorPermissions(BridgePermissions permissions) {
        permissions.checkerFor(author).checkAdministrator("the migration");
    }

    @Override
    public @Nullable Creator sourceUser() {
        return null;
    }

    @Override
    public @Nullable Creator targetUser() {
        return null;
    }

    @Override
    public MessageTransformer transformer(BridgeEndpoints endpoints) {
        return isReverse ? MigrationTransformers.reverse(name().value()) : (delivery, nowMillis) -> delivery.message();
    }

    /** Returns the local queue, so that the bridge runs on the node that leads this queue. */
    @Override
    public QueueName colocatedQueue() {
        return name();
    }
}
