package io.leveret.node.bridge.federation;

import io.leveret.model.VhostName;
import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PolicyKeys;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.Planner;
import io.leveret.node.bridge.plan.Plans;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The federation links that policies ask for. A policy names one upstream, a set of them, or a pattern for their names; the
 * set {@code all} has all upstreams of the vhost. There is one link for each upstream and each exchange or queue that the
 * policy applies to.
 */
public final class FederationPlanner implements Planner {
    static final String PURPOSE = "x-internal-purpose";
    static final String FEDERATION = "federation";
    private static final String ALL = "all";
    private static final String EXCHANGE_PREFIX = "federated-exchange ";
    private static final String QUEUE_PREFIX = "federated-queue ";

    private final PolicyMatcherCache matchers = new PolicyMatcherCache();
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
    public void plan(ClusterImage cluster, Plans into) {
        plan(cluster.definitions(), into);
    }

    void plan(DefinitionsImage image, Plans into) {
        boolean isAnyThere = false;
        for (VhostName vhost : image.vhosts().keySet()) {
            Upstreams upstreams = new Upstreams(image, vhost, into);
            if (!upstreams.byName.isEmpty()) {
                isAnyThere = true;
                image.exchanges(vhost).values().forEach(each -> linkExchange(image, each, upstreams, into));
                image.queues(vhost).values().forEach(each -> linkQueue(image, each, upstreams, into));
            }
        }
        hasUpstreams = isAnyThere;
    }

    private void linkExchange(DefinitionsImage image, ExchangeDefinition exchange, Upstreams upstreams, Plans into) {
        String name = exchange.name().value();
        if (name.isEmpty() || exchange.isInternal()) {
            return;
        }
        VhostName vhost = exchange.name().vhost();
        String cluster = Objects.requireNonNullElse(image.vhostSettings(vhost).federationName(), image.clusterName());
        Plans.Subject links = subject(EXCHANGE_PREFIX, "federation of exchange", vhost, name);
        into.attempt(
                links,
                () -> upstreams.link(links, matchers.forExchange(image, exchange.name()), each -> {
                    FederationLink.ExchangeLink link = new FederationLink.ExchangeLink(vhost, name, each, cluster);
                    into.add(task(EXCHANGE_PREFIX, link, link.remoteName()), link);
                }));
    }

    private void linkQueue(DefinitionsImage image, QueueDefinition queue, Upstreams upstreams, Plans into) {
        // Nobody knows the name of an exclusive queue at the upstream.
        if (queue.isExclusive() || queue.arguments().containsKey(PURPOSE)) {
            return;
        }
        VhostName vhost = queue.name().vhost();
        String name = queue.name().value();
        Plans.Subject links = subject(QUEUE_PREFIX, "federation of queue", vhost, name);
        into.attempt(
                links,
                () -> upstreams.link(links, matchers.forQueue(image, queue), each -> {
                    FederationLink.QueueLink link =
                            new FederationLink.QueueLink(vhost, name, each, queue.isDurable(), queue.isAutoDelete());
                    into.add(task(QUEUE_PREFIX, link, link.remoteName()), link);
                }));
    }

    private static Plans.Subject subject(String prefix, String kind, VhostName vhost, String name) {
        return new Plans.Subject(prefix + vhost + '\0' + name + '\0', kind, vhost, name);
    }

    static boolean isOfQueue(Plans.Subject links) {
        return links.task().startsWith(QUEUE_PREFIX);
    }

    private static String task(String prefix, FederationLink link, String remoteName) {
        return prefix
                + String.join(
                        "\0", link.vhost().value(), link.name(), link.upstream().name(), remoteName);
    }

    /** An upstream that a policy names, with the values that its set gives it. */
    private record UpstreamReference(
            String upstream, Map<?, ?> overrides, @Nullable Creator authorOfSet) {}

    /** The upstreams of one vhost. */
    private static final class Upstreams {
        private final DefinitionsImage image;
        private final VhostName vhost;
        private final Plans plans;
        private final Map<String, ParameterDefinition> byName = new TreeMap<>();

        Upstreams(DefinitionsImage image, VhostName vhost, Plans plans) {
            this.plans = plans;
            this.image = image;
            this.vhost = vhost;
            for (ParameterDefinition each : image.parameters(vhost)) {
                if (each.component().equals(UpstreamReader.UPSTREAM)) {
                    byName.put(each.name(), each);
                }
            }
        }

        /** Makes a link for each upstream that a policy names. One that fails does not hinder the others. */
        void link(Plans.Subject links, EffectivePolicy policy, Consumer<Upstream> link) throws BridgeException {
            for (UpstreamReference each : named(policy)) {
                String name = each.upstream();
                ParameterDefinition parameter = byName.get(name);
                if (parameter != null) {
                    Plans.Subject one = new Plans.Subject(
                            links.task() + name + '\0', links.kind(), links.vhost(), links.name(), name);
                    plans.attempt(one, () -> link.accept(read(parameter, each)));
                }
            }
        }

        private Upstream read(ParameterDefinition parameter, UpstreamReference named) throws BridgeException {
            Creator author = parameter.creator();
            boolean isChoosing = named.overrides().containsKey("exchange")
                    || named.overrides().containsKey("queue");
            // As in RabbitMQ, an administrator can federate a vhost without having permissions in it.
            Creator writer = author == null || image.hasTag(author, UserDefinition.ADMINISTRATOR) ? null : author;
            Upstream upstream = UpstreamReader.read(
                    parameter,
                    named.overrides(),
                    new Upstream.LinkUsers(author, isChoosing ? named.authorOfSet() : null, writer));
            if (upstream == null) {
                throw new BridgeException("invalid upstream: " + String.join("; ", UpstreamReader.faults(parameter)));
            }
            return upstream;
        }

        private List<UpstreamReference> named(EffectivePolicy policy) throws BridgeException {
            String one = policy.text(PolicyKeys.FEDERATION_UPSTREAM);
            String set = policy.text(PolicyKeys.FEDERATION_UPSTREAM_SET);
            String pattern = policy.text(PolicyKeys.FEDERATION_UPSTREAM_PATTERN);
            if (one != null) {
                return entries(Stream.of(one));
            } else if (set != null) {
                return members(set);
            } else if (pattern == null) {
                return List.of();
            }
            try {
                return entries(byName.keySet().stream().filter(BoundedPattern.compile(pattern)::isIn));
            } catch (IllegalArgumentException e) {
                throw new BridgeException("the " + PolicyKeys.FEDERATION_UPSTREAM_PATTERN + " of policy '"
                        + policy.policy() + "' is an invalid or too complex regular expression");
            }
        }

        private List<UpstreamReference> members(String set) throws BridgeException {
            ParameterDefinition members = image.parameter(vhost, UpstreamReader.SET, set);
            if (members == null || !(members.value() instanceof List<?> listed)) {
                return set.equals(ALL) ? entries(byName.keySet().stream()) : List.of();
            }
            List<UpstreamReference> entries = new ArrayList<>();
            for (Object each : listed) {
                if (!(each instanceof Map<?, ?> entry)) {
                    throw new BridgeException("the upstream set '" + set + "' has an entry that is not an object");
                }
                entries.add(new UpstreamReference(
                        String.valueOf(entry.get(UpstreamReader.NAME)), entry, members.creator()));
            }
            return entries;
        }

        private static List<UpstreamReference> entries(Stream<String> names) {
            return names.map(name -> new UpstreamReference(name, Map.of(), null))
                    .toList();
        }
    }
}
