package io.leveret.node.bridge.federation;

import io.leveret.model.VhostName;
import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PolicyKey;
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
 * Plans the federation links that policies define. A policy names one upstream, an upstream set, or a pattern of
 * upstream names; the set {@code all} contains all upstreams of the vhost. There is one link per upstream for each
 * exchange or queue that the policy applies to.
 */
public final class FederationPlanner implements Planner {
    static final String PURPOSE_ARGUMENT = "x-internal-purpose";
    static final String FEDERATION = "federation";
    private static final String ALL_UPSTREAMS_SET = "all";
    private static final String EXCHANGE_PREFIX = "federated-exchange ";
    private static final String QUEUE_PREFIX = "federated-queue ";

    private final PolicyMatcherCache matchers = new PolicyMatcherCache();
    private volatile boolean hasUpstreams;

    /** Ignores the frequent changes to exchanges, queues and bindings while no federation upstream is defined. */
    @Override
    public boolean isAffectedBy(ClusterDelta delta) {
        DefinitionsDelta changes = delta.definitions();
        return !changes.policies().isEmpty()
                || (hasUpstreams
                        && (!changes.equals(DefinitionsDelta.NONE)
                                || !delta.placements().isEmpty()));
    }

    @Override
    public void plan(ClusterImage cluster, Plans plans) {
        plan(cluster.definitions(), plans);
    }

    public void plan(DefinitionsImage image, Plans plans) {
        boolean foundUpstreams = false;
        for (VhostName vhost : image.vhosts().keySet()) {
            Upstreams upstreams = new Upstreams(image, vhost, plans);
            if (!upstreams.byName.isEmpty()) {
                foundUpstreams = true;
                image.exchanges(vhost).values().forEach(exchange -> planExchange(image, exchange, upstreams, plans));
                image.queues(vhost).values().forEach(queue -> planQueue(image, queue, upstreams, plans));
            }
        }
        hasUpstreams = foundUpstreams;
    }

    private void planExchange(DefinitionsImage image, ExchangeDefinition exchange, Upstreams upstreams, Plans plans) {
        String name = exchange.name().value();
        if (name.isEmpty() || exchange.isInternal()) {
            return;
        }
        VhostName vhost = exchange.name().vhost();
        String cluster = Objects.requireNonNullElse(image.vhostSettings(vhost).federationName(), image.clusterName());
        Plans.Subject subject = subject(EXCHANGE_PREFIX, "federation of exchange", vhost, name);
        plans.tryPlan(
                subject,
                () -> upstreams.planLinks(subject, matchers.forExchange(image, exchange.name()), upstream -> {
                    FederationLink.ExchangeLink link = new FederationLink.ExchangeLink(exchange, upstream, cluster);
                    plans.add(taskName(EXCHANGE_PREFIX, link, link.remoteName()), link);
                }));
    }

    private void planQueue(DefinitionsImage image, QueueDefinition queue, Upstreams upstreams, Plans plans) {
        // An exclusive queue has no counterpart of the same name at the upstream.
        if (queue.isExclusive() || queue.arguments().containsKey(PURPOSE_ARGUMENT)) {
            return;
        }
        VhostName vhost = queue.name().vhost();
        String name = queue.name().value();
        Plans.Subject subject = subject(QUEUE_PREFIX, "federation of queue", vhost, name);
        plans.tryPlan(
                subject,
                () -> upstreams.planLinks(subject, matchers.forQueue(image, queue), upstream -> {
                    FederationLink.QueueLink link = new FederationLink.QueueLink(queue, upstream);
                    plans.add(taskName(QUEUE_PREFIX, link, link.remoteName()), link);
                }));
    }

    private static Plans.Subject subject(String prefix, String kind, VhostName vhost, String name) {
        return new Plans.Subject(prefix + vhost + '\0' + name + '\0', kind, vhost, name);
    }

    static boolean isQueueSubject(Plans.Subject subject) {
        return subject.task().startsWith(QUEUE_PREFIX);
    }

    private static String taskName(String prefix, FederationLink link, String remoteName) {
        return prefix
                + String.join(
                        "\0", link.vhost().value(), link.name(), link.upstream().name(), remoteName);
    }

    /** An upstream that a policy refers to, with the overrides from its upstream set. */
    private record UpstreamRef(
            String upstream, Map<?, ?> overrides, @Nullable Creator setCreator) {}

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
            for (ParameterDefinition param : image.parameters(vhost)) {
                if (param.component().equals(UpstreamReader.UPSTREAM)) {
                    byName.put(param.name(), param);
                }
            }
        }

        /** Plans a link for each upstream that the policy refers to. A failed link does not affect the others. */
        void planLinks(Plans.Subject subject, EffectivePolicy policy, Consumer<Upstream> action)
                throws BridgeException {
            for (UpstreamRef ref : referencedUpstreams(policy)) {
                String name = ref.upstream();
                ParameterDefinition param = byName.get(name);
                if (param != null) {
                    Plans.Subject linkSubject = new Plans.Subject(
                            subject.task() + name + '\0', subject.kind(), subject.vhost(), subject.name(), name);
                    plans.tryPlan(linkSubject, () -> action.accept(read(param, ref)));
                }
            }
        }

        private Upstream read(ParameterDefinition param, UpstreamRef ref) throws BridgeException {
            Creator creator = param.creator();
            boolean overridesSource =
                    ref.overrides().containsKey("exchange") || ref.overrides().containsKey("queue");
            // As in RabbitMQ, an administrator can federate a vhost without having permissions in it.
            Creator targetUser =
                    creator == null || image.hasTag(creator, UserDefinition.ADMINISTRATOR) ? null : creator;
            Upstream upstream = UpstreamReader.read(
                    param,
                    ref.overrides(),
                    new Upstream.LinkUsers(creator, overridesSource ? ref.setCreator() : null, targetUser));
            if (upstream == null) {
                throw new BridgeException("invalid upstream: " + String.join("; ", UpstreamReader.validate(param)));
            }
            return upstream;
        }

        private List<UpstreamRef> referencedUpstreams(EffectivePolicy policy) throws BridgeException {
            String upstreamName = policy.stringValue(PolicyKey.FEDERATION_UPSTREAM.key());
            String setName = policy.stringValue(PolicyKey.FEDERATION_UPSTREAM_SET.key());
            String pattern = policy.stringValue(PolicyKey.FEDERATION_UPSTREAM_PATTERN.key());
            if (upstreamName != null) {
                return toRefs(Stream.of(upstreamName));
            } else if (setName != null) {
                return membersOf(setName);
            } else if (pattern == null) {
                return List.of();
            }
            try {
                return toRefs(byName.keySet().stream().filter(BoundedPattern.compile(pattern)::isIn));
            } catch (IllegalArgumentException e) {
                throw new BridgeException("the " + PolicyKey.FEDERATION_UPSTREAM_PATTERN + " of policy '"
                        + policy.policy() + "' is an invalid or too complex regular expression");
            }
        }

        private List<UpstreamRef> membersOf(String setName) throws BridgeException {
            ParameterDefinition set = image.parameter(vhost, UpstreamReader.SET, setName);
            if (set == null || !(set.value() instanceof List<?> entries)) {
                return setName.equals(ALL_UPSTREAMS_SET) ? toRefs(byName.keySet().stream()) : List.of();
            }
            List<UpstreamRef> refs = new ArrayList<>();
            for (Object item : entries) {
                if (!(item instanceof Map<?, ?> entry)) {
                    throw new BridgeException("the upstream set '" + setName + "' has an entry that is not an object");
                }
                refs.add(new UpstreamRef(String.valueOf(entry.get(UpstreamReader.UPSTREAM_KEY)), entry, set.creator()));
            }
            return refs;
        }

        private static List<UpstreamRef> toRefs(Stream<String> names) {
            return names.map(name -> new UpstreamRef(name, Map.of(), null)).toList();
        }
    }
}
