package io.leveret.node.bridge.federation;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.node.bridge.plan.AckMode;
import io.leveret.node.bridge.plan.BridgeEndpoints;
import io.leveret.node.bridge.plan.BridgePermissions;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.MessageTransformer;
import io.leveret.node.bridge.plan.SourceSettings;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.bridge.plan.TargetSettings;
import io.leveret.node.bridge.plan.UpstreamBinding;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A bridge from an upstream to one exchange or queue of this cluster. */
public sealed interface FederationLink extends BridgePlan {
    VhostName vhost();

    /** The name of the exchange or queue here. */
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
    default @Nullable Creator reader() {
        return upstream().authors().reader();
    }

    @Override
    default @Nullable Creator writer() {
        return upstream().authors().writer();
    }

    @Override
    default void checkAuthor(BridgePermissions rights) {
        rights.checkSource(upstream().authors().chooser(), from());
    }

    @Override
    default String consumerTag() {
        return upstream().consumerTag();
    }

    private static List<BrokerAddress> here(VhostName vhost) {
        return List.of(BrokerAddress.local(vhost));
    }

    /**
     * An exchange here gets what it would get if it were at the upstream.
     *
     * @param cluster the name of this cluster, or the one that it shares with the other cluster of its pair
     */
    record ExchangeLink(VhostName vhost, String name, Upstream upstream, String cluster) implements FederationLink {
        /** The name of the exchange at the upstream. */
        String remoteName() {
            return upstream.exchange() == null ? name : upstream.exchange();
        }

        /** The names are those of RabbitMQ, so that a cluster that replaces one continues with its queue. */
        private String queue() {
            String remoteVhost = upstream.addresses().get(0).vhostName();
            String target = !remoteVhost.equals(vhost.value())
                    ? cluster + ":" + vhost + ":" + name
                    : remoteName().equals(name) ? cluster : cluster + ":" + name;
            return "federation: " + remoteName() + " -> " + target;
        }

        @Override
        public String shown() {
            return "the federation link of exchange '" + name + "' in vhost '" + vhost + "' with upstream '"
                    + upstream.name() + "'";
        }

        @Override
        public SourceSettings from() {
            SourceSpec copy = new SourceSpec.FederatedExchange(
                    remoteName(),
                    new ExchangeName(vhost, name),
                    queue(),
                    upstream.queueArguments(),
                    upstream.isDeletingQueues());
            return new SourceSettings(
                    upstream.addresses(), copy, Map.of(), upstream.prefetch(), SourceSettings.FOREVER, false);
        }

        @Override
        public TargetSettings to() {
            return new TargetSettings(here(vhost), null, name, Map.of(), false);
        }

        @Override
        public MessageTransformer stamp(BridgeEndpoints route) {
            return new FederatedExchangeTransformer(this, route);
        }

        @Override
        public Set<UpstreamBinding> bindings(DefinitionsImage image, String suffix) {
            return new BindingPropagator(cluster, new ExchangeName(vhost, name), suffix, upstream.hopsMax())
                    .upstream(image.bindingsFrom(new ExchangeName(vhost, name)));
        }
    }

    /** Consumers of a queue here also get messages of a queue at the upstream, while they have nothing else to do. */
    record QueueLink(VhostName vhost, String name, Upstream upstream, boolean isDurable, boolean isAutoDelete)
            implements FederationLink {
        /** Consumers at the upstream go first. */
        private static final Map<String, Object> LAST = Map.of("x-priority", -1);

        /** The name of the queue at the upstream. */
        String remoteName() {
            return upstream.queue() == null ? name : upstream.queue();
        }

        @Override
        public String shown() {
            return "the federation link of queue '" + name + "' in vhost '" + vhost + "' with upstream '"
                    + upstream.name() + "'";
        }

        @Override
        public SourceSettings from() {
            SourceSpec queue = new SourceSpec.Queue(remoteName(), isDurable, isAutoDelete, Map.of());
            return new SourceSettings(
                    upstream.addresses(), queue, LAST, upstream.prefetch(), SourceSettings.FOREVER, true);
        }

        @Override
        public TargetSettings to() {
            return new TargetSettings(here(vhost), name, null, Map.of(), upstream.isKeepingOrigin());
        }

        @Override
        public QueueName companion() {
            return new QueueName(vhost, name);
        }

        @Override
        public MessageTransformer stamp(BridgeEndpoints route) {
            return new FederatedQueueTransformer(this, route);
        }
    }
}
