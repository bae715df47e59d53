package io.leveret.node.bridge.federation;

import io.leveret.model.VhostName;
import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PolicyKeys;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.bridge.BridgePlan;
import io.leveret.node.bridge.Planner;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatchers;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The federation links that policies ask for. A policy names one upstream, a set of them, or a pattern for their names; the
 * set {@code all} has all upstreams of the vhost. There is one link for each upstream and each exchange or queue that the
 * policy applies to.
 */
public final class Federation implements Planner {
    static final String PURPOSE = "x-internal-purpose";
    static final String FEDERATION = "federation";
    private static final String ALL = "all";
    private static final String EXCHANGE_PREFIX = "federated-exchange ";
    private static final String QUEUE_PREFIX = "federated-queue ";

    private final PolicyMatchers matchers = new PolicyMatchers();
    private volatile boolean hasUpstreams;

    /** Changes of exchanges, queues and bindings happen all the time, and matter only if there are upstreams. */
    @Override
    public boolean isConcerned(ClusterDelta delta) {
        DefinitionsDelta definitions = delta.definitions();
        return !definitions.policies().isEmpty()
                || (hasUpstreams
                        && (!definitions.equals(DefinitionsDelta.NONE)
                                || !delta.placements().isEmpty()));
    }

    @Override
    public Map<String, BridgePlan> plans(ClusterImage cluster) {
        return plans(cluster.definitions());
    }

    /** The links by task. */
    Map<String, BridgePlan> plans(DefinitionsImage image) {
        Map<String, BridgePlan> plans = new TreeMap<>();
        boolean isAnyThere = false;
        for (VhostName vhost : image.vhosts().keySet()) {
            Upstreams upstreams = new Upstreams(image, vhost);
            if (!upstreams.byName.isEmpty()) {
                isAnyThere = true;
                image.exchanges(vhost).values().forEach(each -> linkExchange(image, each, upstreams, plans));
                image.queues(vhost).values().forEach(each -> linkQueue(image, each, upstreams, plans));
            }
        }
        hasUpstreams = isAnyThere;
        return plans;
    }

    private void linkExchange(
            DefinitionsImage image, ExchangeDefinition exchange, Upstreams upstreams, Map<String, BridgePlan> plans) {
        String name = exchange.name().value();
        if (name.isEmpty() || exchange.isInternal()) {
            return;
        }
        String cluster = String.valueOf(image.globalParameters().getOrDefault(DefinitionsImage.CLUSTER_NAME, ""));
        VhostName vhost = exchange.name().vhost();
        for (Upstream each : upstreams.of(matchers.forExchange(image, exchange.name()))) {
            FederationLink.OfExchange link = new FederationLink.OfExchange(vhost, name, each, cluster);
            plans.put(task(EXCHANGE_PREFIX, link, link.remoteName()), link);
        }
    }

    private void linkQueue(
            DefinitionsImage image, QueueDefinition queue, Upstreams upstreams, Map<String, BridgePlan> plans) {
        // Nobody knows the name of an exclusive queue at the upstream.
        if (queue.isExclusive() || queue.arguments().containsKey(PURPOSE)) {
            return;
        }
        for (Upstream each : upstreams.of(matchers.forQueue(image, queue))) {
            FederationLink.OfQueue link = new FederationLink.OfQueue(
                    queue.name().vhost(), queue.name().value(), each, queue.isDurable(), queue.isAutoDelete());
            plans.put(task(QUEUE_PREFIX, link, link.remoteName()), link);
        }
    }

    private static String task(String prefix, FederationLink link, String remoteName) {
        return prefix
                + String.join(
                        "\0", link.vhost().value(), link.name(), link.upstream().name(), remoteName);
    }

    /** The upstreams of one vhost. */
    private static final class Upstreams {
        private final DefinitionsImage image;
        private final VhostName vhost;
        private final Map<String, ParameterDefinition> byName = new TreeMap<>();

        Upstreams(DefinitionsImage image, VhostName vhost) {
            this.image = image;
            this.vhost = vhost;
            for (ParameterDefinition each : image.parameters(vhost)) {
                if (each.component().equals(UpstreamReader.UPSTREAM)) {
                    byName.put(each.name(), each);
                }
            }
        }

        /** Those that a policy names. */
        List<Upstream> of(EffectivePolicy policy) {
            List<Upstream> found = new ArrayList<>();
            String one = policy.text(PolicyKeys.FEDERATION_UPSTREAM);
            String set = policy.text(PolicyKeys.FEDERATION_UPSTREAM_SET);
            String pattern = policy.text(PolicyKeys.FEDERATION_UPSTREAM_PATTERN);
            if (one != null) {
                add(found, one, Map.of());
            } else if (set != null) {
                ParameterDefinition members = image.parameter(vhost, UpstreamReader.SET, set);
                if (members != null && members.value() instanceof List<?> entries) {
                    entries.forEach(each -> {
                        Map<?, ?> entry = (Map<?, ?>) each;
                        add(found, String.valueOf(entry.get(UpstreamReader.NAME)), entry);
                    });
                } else if (set.equals(ALL)) {
                    byName.keySet().forEach(name -> add(found, name, Map.of()));
                }
            } else if (pattern != null) {
                BoundedPattern compiled = BoundedPattern.compile(pattern);
                byName.keySet().stream().filter(compiled::isIn).forEach(name -> add(found, name, Map.of()));
            }
            return found;
        }

        private void add(List<Upstream> found, String name, Map<?, ?> overrides) {
            ParameterDefinition parameter = byName.get(name);
            Upstream upstream = parameter == null ? null : UpstreamReader.read(parameter, overrides);
            if (upstream != null) {
                found.add(upstream);
            }
        }
    }
}
