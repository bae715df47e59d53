package io.leveret.node.broker.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.definitions.BindingOrder.Target;
import io.leveret.node.broker.diagnosis.ConsumerHistory;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * An immutable snapshot of all the cluster's definitions. A {@link DefinitionChange} produces the next image, which
 * shares all unchanged data. All views are sorted, so that every node iterates over equal images in the same order.
 * Thread-safe.
 */
public final class DefinitionsImage {
    /** The key of the parameter that holds the cluster's name. */
    public static final String CLUSTER_NAME = "cluster_name";

    /** Empty definitions, without even a default vhost. */
    public static final DefinitionsImage EMPTY = new ImageEdit().image();

    final TreePMap<VhostName, VhostDefinition> vhosts;
    final TreePMap<UserName, UserDefinition> users;
    final TreePMap<UserName, Map<String, Object>> userLimits;
    final TreePMap<VhostName, TreePMap<UserName, PermissionDefinition>> permissions;
    final TreePMap<VhostName, TreePMap<TopicKey, TopicPermissionDefinition>> topicPermissions;
    final TreePMap<VhostName, TreePMap<String, PolicyDefinition>> policies;
    final TreePMap<VhostName, TreePMap<String, PolicyDefinition>> operatorPolicies;
    final TreePMap<VhostName, TreePMap<ParameterKey, ParameterDefinition>> parameters;
    final TreePMap<String, Object> globalParameters;
    final InternalState internal;
    final TreePMap<VhostName, TreePMap<String, ExchangeDefinition>> exchanges;
    final TreePMap<VhostName, TreePMap<String, QueueDefinition>> queues;
    final TreePMap<VhostName, TreePMap<String, QueueDefinition>> internalQueues;
    final TreePMap<QueueName, QueueOwner> owners;
    final TreePMap<QueueName, QuorumGroup> quorumGroups;
    final TreePMap<VhostName, TreePMap<String, QueuePause>> pauses;
    final TreePMap<VhostName, TreePMap<Silence.Key, Silence>> silences;
    final TreePMap<QueueName, ConsumerHistory> consumerHistories;
    final TreePMap<ExchangeName, TreePSet<BindingDefinition>> bySource;
    final TreePMap<Target, TreePSet<BindingDefinition>> byDestination;

    DefinitionsImage(ImageEdit edit) {
        this.vhosts = edit.vhosts;
        this.users = edit.users;
        this.userLimits = edit.userLimits;
        this.permissions = edit.permissions;
        this.topicPermissions = edit.topicPermissions;
        this.policies = edit.policies;
        this.operatorPolicies = edit.operatorPolicies;
        this.parameters = edit.parameters;
        this.globalParameters = edit.globalParameters;
        this.internal = edit.internal;
        this.exchanges = edit.exchanges;
        this.queues = edit.queues;
        this.internalQueues = edit.internalQueues;
        this.owners = edit.owners;
        this.quorumGroups = edit.quorumGroups;
        this.pauses = edit.pauses;
        this.silences = edit.silences;
        this.consumerHistories = edit.consumerHistories;
        this.bySource = edit.bySource;
        this.byDestination = edit.byDestination;
    }

    /** The identity of a topic permission within its vhost. */
    record TopicKey(UserName user, String exchange) implements Comparable<TopicKey> {
        private static final Comparator<TopicKey> ORDER =
                Comparator.comparing(TopicKey::user).thenComparing(TopicKey::exchange);

        @Override
        public int compareTo(TopicKey other) {
            return ORDER.compare(this, other);
        }
    }

    /** The identity of a parameter within its vhost. */
    record ParameterKey(String component, String name) implements Comparable<ParameterKey> {
        private static final Comparator<ParameterKey> ORDER =
                Comparator.comparing(ParameterKey::component).thenComparing(ParameterKey::name);

        @Override
        public int compareTo(ParameterKey other) {
            return ORDER.compare(this, other);
        }
    }

    public @Nullable VhostDefinition vhost(VhostName name) {
        return vhosts.get(name);
    }

    public SortedMap<VhostName, VhostDefinition> vhosts() {
        return vhosts;
    }

    public @Nullable UserDefinition user(UserName name) {
        return users.get(name);
    }

    /** Returns whether the creator of a parameter has the user tag. False for an internal user who was deleted. */
    public boolean hasTag(Creator creator, String tag) {
        Creator.Grant grant = creator.grant();
        boolean isGranted = grant != null && grant.tags().contains(tag);
        if (!creator.hasInternalRights()) {
            return isGranted;
        }
        UserDefinition user = users.get(creator.name());
        return user != null && (isGranted || user.tags().contains(tag));
    }

    public SortedMap<UserName, UserDefinition> users() {
        return users;
    }

    /** Returns a user's max-connections and max-channels limits, if they are set. */
    public Map<String, Object> userLimits(UserName name) {
        return userLimits.getOrDefault(name, Map.of());
    }

    /** Returns the limits of all users that have any. */
    public SortedMap<UserName, Map<String, Object>> userLimits() {
        return userLimits;
    }

    public @Nullable PermissionDefinition permission(UserName user, VhostName vhost) {
        return inVhost(permissions, vhost).get(user);
    }

    public Collection<PermissionDefinition> permissions(VhostName vhost) {
        return inVhost(permissions, vhost).values();
    }

    public @Nullable TopicPermissionDefinition topicPermission(UserName user, VhostName vhost, String exchange) {
        return inVhost(topicPermissions, vhost).get(new TopicKey(user, exchange));
    }

    public Collection<TopicPermissionDefinition> topicPermissions(VhostName vhost) {
        return inVhost(topicPermissions, vhost).values();
    }

    public SortedMap<String, PolicyDefinition> policies(VhostName vhost) {
        return inVhost(policies, vhost);
    }

    public SortedMap<String, PolicyDefinition> operatorPolicies(VhostName vhost) {
        return inVhost(operatorPolicies, vhost);
    }

    public @Nullable ParameterDefinition parameter(VhostName vhost, String component, String name) {
        return inVhost(parameters, vhost).get(new ParameterKey(component, name));
    }

    /** Returns the parameters of a vhost, sorted by component and name. */
    public Collection<ParameterDefinition> parameters(VhostName vhost) {
        return inVhost(parameters, vhost).values();
    }

    /** Returns the cluster-wide parameters, whose values are JSON values. */
    public SortedMap<String, Object> globalParameters() {
        return globalParameters;
    }

    public InternalState internal() {
        return internal;
    }

    /** Whether the feature may be used, because all members support it. */
    public boolean isEnabled(Feature feature) {
        return internal.isEnabled(feature);
    }

    public VhostSettings vhostSettings(VhostName vhost) {
        return internal.vhostSettings().getOrDefault(vhost, VhostSettings.DEFAULT);
    }

    public VhostReplicationState replication(VhostName vhost) {
        return internal.replications().getOrDefault(vhost, VhostReplicationState.NONE);
    }

    public VhostReplicationState.Role role(VhostName vhost) {
        return replication(vhost).role();
    }

    /** Returns the cluster's name, or an empty string if it has none. */
    public String clusterName() {
        return String.valueOf(globalParameters().getOrDefault(CLUSTER_NAME, ""));
    }

    public @Nullable ExchangeDefinition exchange(ExchangeName name) {
        return inVhost(exchanges, name.vhost()).get(name.value());
    }

    /** Returns the exchanges of a vhost by name, including the predeclared ones. */
    public SortedMap<String, ExchangeDefinition> exchanges(VhostName vhost) {
        return inVhost(exchanges, vhost);
    }

    public @Nullable QueueDefinition queue(QueueName name) {
        return inVhost(QueueKind.of(name).isInternal() ? internalQueues : queues, name.vhost())
                .get(name.value());
    }

    /** Returns the queues of a vhost by name, excluding the broker's internal queues. */
    public SortedMap<String, QueueDefinition> queues(VhostName vhost) {
        return inVhost(queues, vhost);
    }

    /** Returns the internal queues of a vhost by name. */
    public SortedMap<String, QueueDefinition> internalQueues(VhostName vhost) {
        return inVhost(internalQueues, vhost);
    }

    /** Returns both ordinary and internal queues, for callers that deal with replicas and policies. */
    public SortedMap<String, QueueDefinition> allQueues(VhostName vhost) {
        return inVhost(queues, vhost).plusAll(inVhost(internalQueues, vhost));
    }

    /** Returns the owner of an exclusive queue, or null if the queue is not exclusive or does not exist. */
    public @Nullable QueueOwner owner(QueueName name) {
        return owners.get(name);
    }

    public SortedMap<QueueName, QueueOwner> owners() {
        return owners;
    }

    /** Returns the size that an operator has given a quorum queue, or null if it has its declared size. */
    public @Nullable QuorumGroup quorumGroup(QueueName name) {
        return quorumGroups.get(name);
    }

    /** Resizes an existing quorum queue. Listeners see this as a policy change, because it has the same effects. */
    public DefinitionChange.AppliedChange withQuorumGroup(QueueName name, QuorumGroup group) {
        ImageEdit edit = new ImageEdit(this);
        edit.quorumGroups = quorumGroups.plus(name, group);
        edit.policiesChanged.add(name.vhost());
        return new DefinitionChange.AppliedChange(edit.image(), Outcome.UPDATED, edit.delta());
    }

    /** Returns the pause of a queue's deliveries, or null if it is not paused. */
    public @Nullable QueuePause pause(QueueName name) {
        return inVhost(pauses, name.vhost()).get(name.value());
    }

    /** Returns the pauses of all paused queues. */
    public SortedMap<QueueName, QueuePause> pauses() {
        SortedMap<QueueName, QueuePause> all = new TreeMap<>();
        pauses.forEach((vhost, byName) -> byName.forEach((name, pause) -> all.put(new QueueName(vhost, name), pause)));
        return all;
    }

    /** Returns the queues that are paused in exactly one of this image and the other. */
    public List<QueueName> queuesPausedDifferently(DefinitionsImage other) {
        if (pauses.equals(other.pauses)) {
            return List.of();
        }
        return Stream.concat(pauses().keySet().stream(), other.pauses().keySet().stream())
                .filter(name -> (pause(name) == null) != (other.pause(name) == null))
                .toList();
    }

    /** Returns the silences of a vhost, including expired ones. */
    public SortedMap<Silence.Key, Silence> silences(VhostName vhost) {
        return inVhost(silences, vhost);
    }

    /** Returns what the queue's leaders have recorded about its consumers. */
    public ConsumerHistory consumerHistory(QueueName name) {
        return consumerHistories.getOrDefault(name, ConsumerHistory.NONE);
    }

    /** Returns the bindings whose source is this exchange, excluding the implicit ones of the default exchange. */
    public NavigableSet<BindingDefinition> bindingsFrom(ExchangeName source) {
        return bindingsBySource(source);
    }

    /** Returns the bindings of a queue, in {@link BindingOrder}. */
    public NavigableSet<BindingDefinition> bindingsTo(QueueName queue) {
        return bindingsByDestination(new Target(queue.vhost(), Kind.QUEUE, queue.value()));
    }

    public Set<BindingDefinition> bindingsTo(ExchangeName exchange) {
        return bindingsByDestination(Target.of(exchange));
    }

    /** Returns true if no binding of any vhost has changed between the two images. False proves nothing. */
    @SuppressWarnings("ReferenceEquality") // unchanged persistent maps are shared
    public boolean sharesBindingsWith(DefinitionsImage other) {
        return bySource == other.bySource;
    }

    public boolean hasBinding(BindingDefinition binding) {
        return bindingsBySource(binding.source()).contains(binding);
    }

    TreePSet<BindingDefinition> bindingsBySource(ExchangeName source) {
        return bySource.getOrDefault(source, TreePSet.empty(BindingOrder.INSTANCE));
    }

    TreePSet<BindingDefinition> bindingsByDestination(Target target) {
        return byDestination.getOrDefault(target, TreePSet.empty(BindingOrder.INSTANCE));
    }

    static <K extends Comparable<K>, V> TreePMap<K, V> inVhost(
            TreePMap<VhostName, TreePMap<K, V>> map, VhostName vhost) {
        return map.getOrDefault(vhost, TreePMap.empty());
    }
}
