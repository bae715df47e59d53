package io.leveret.node.bridge.federation;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ExchangeDefinition;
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
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A bridge from an upstream to one exchange or queue of this cluster. */
public sealed interface FederationLink extends BridgePlan {
    VhostName vhost();

    /** Returns the name of the local exchange or queue. */
    String name();

    Upstream upstream();

    @Override
    default Label label() {
        return new Label(Kind.FEDERATION, vhost(), name(), upstream().name());
    }

    @Override
    default String connectionName() {
        return "Federation link (upstream: " + upstream().name() + ")";
    }

    @Override
    default AckMode ackMode() {
        return upstream().ackMode();
    }

    @Override
    default int reconnectSeconds() {
        return upstream().reconnectSeconds();
    }

    @Override
    default @Nullable Creator sourceUser() {
        return upstream().users().sourceUser();
    }

    @Override
    default @Nullable Creator targetUser() {
        return upstream().users().targetUser();
    }

    @Override
    default void checkCreatorPermissions(BridgePermissions permissions) {
        permissions.checkSource(upstream().users().setCreator(), source());
    }

    @Override
    default String consumerTag() {
        return upstream().consumerTag();
    }

    private static List<BrokerAddress> localAddresses(VhostName vhost) {
        return List.of(BrokerAddress.local(vhost));
    }

    /**
     * Federates an exchange, which then also receives the messages that match its bindings at the upstream.
     *
     * @param cluster the name of this cluster, or the name shared by both clusters of an active/passive pair
     */
    record ExchangeLink(ExchangeDefinition exchange, Upstream upstream, String cluster) implements FederationLink {
        @Override
        public VhostName vhost() {
            return exchange.name().vhost();
        }

        @Override
        public String name() {
            return exchange.name().value();
        }

        /** Returns the name of the exchange at the upstream. */
        String remoteName() {
            return upstream.exchange() == null ? name() : upstream.exchange();
        }

        /** Returns the upstream queue's name. It matches RabbitMQ's, so a migrated cluster reuses the same queue. */
        private String upstreamQueueName() {
            String remoteVhost = upstream.addresses().get(0).vhostName();
            String target = !remoteVhost.equals(vhost().value())
                    ? cluster + ":" + vhost() + ":" + name()
                    : remoteName().equals(name()) ? cluster : cluster + ":" + name();
            return "federation: " + remoteName() + " -> " + target;
        }

        @Override
        public String displayName() {
            return "the federation link of exchange '" + name() + "' in vhost '" + vhost() + "' with upstream '"
                    + upstream.name() + "'";
        }

        /** Declares a missing upstream exchange with the properties of the local one. */
        @Override
        public Declarations sourceDeclarations() {
            return new Declarations(List.of(new Declarations.ExchangeStep(new ExchangeSpec(
                    remoteName(),
                    exchange.type(),
                    exchange.isDurable(),
                    exchange.isAutoDelete(),
                    exchange.isInternal(),
                    exchange.arguments()))));
        }

        @Override
        public SourceSettings source() {
            SourceSpec spec = new SourceSpec.FederatedExchange(
                    remoteName(),
                    exchange.name(),
                    upstreamQueueName(),
                    upstream.queueArguments(),
                    upstream.deletesQueues());
            return new SourceSettings(
                    upstream.addresses(), spec, Map.of(), upstream.prefetch(), SourceSettings.UNLIMITED, false);
        }

        @Override
        public TargetSettings target() {
            return new TargetSettings(localAddresses(vhost()), null, name(), Map.of(), false);
        }

        @Override
        public MessageTransformer transformer(BridgeEndpoints endpoints) {
            return new FederatedExchangeTransformer(this, endpoints);
        }

        @Override
        public Set<UpstreamBinding> bindings(DefinitionsImage image, String suffix) {
            return new BindingPropagator(cluster, exchange.name(), suffix, upstream.maxHops())
                    .upstreamBindings(image.bindingsFrom(exchange.name()));
        }
    }

    /** Federates a queue, whose idle consumers then also receive messages from a queue at the upstream. */
    record QueueLink(QueueDefinition queue, Upstream upstream) implements FederationLink {
        /** A low consumer priority, so that the upstream's own consumers are served first. */
        private static final Map<String, Object> LOW_PRIORITY = Map.of("x-priority", -1);

        @Override
        public VhostName vhost() {
            return queue.name().vhost();
        }

        @Override
        public String name() {
            return queue.name().value();
        }

        /** Returns the name of the queue at the upstream. */
        String remoteName() {
            return upstream.queue() == null ? name() : upstream.queue();
        }

        @Override
        public String displayName() {
            return "the federation link of queue '" + name() + "' in vhost '" + vhost() + "' with upstream '"
                    + upstream.name() + "'";
        }

        @Override
        public SourceSettings source() {
            // A missing queue is declared like the local one, so that the same application can redeclare it there.
            Map<String, Object> arguments = new TreeMap<>(queue.arguments());
            arguments.keySet().removeAll(queue.type().inapplicableArguments());
            SourceSpec spec = new SourceSpec.Queue(remoteName(), queue.isDurable(), queue.isAutoDelete(), arguments);
            return new SourceSettings(
                    upstream.addresses(), spec, LOW_PRIORITY, upstream.prefetch(), SourceSettings.UNLIMITED, true);
        }

        @Override
        public TargetSettings target() {
            return new TargetSettings(localAddresses(vhost()), name(), null, Map.of(), upstream.keepsOrigin());
        }

        @Override
        public QueueName colocatedQueue() {
            return queue.name();
        }

        @Override
        public MessageTransformer transformer(BridgeEndpoints endpoints) {
            return new FederatedQueueTransformer(this, endpoints);
        }
    }
}
