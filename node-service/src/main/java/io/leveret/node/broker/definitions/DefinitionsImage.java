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
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * All definitions of the cluster at one moment. Immutable; a {@link DefinitionChange} makes the next one, which shares
 * what did not change. All views are sorted, so that equal images are walked in equal order on every node. Any thread.
 */
public final class DefinitionsImage {
    /** The key of the parameter that holds the cluster's name. */
    public static final String CLUSTER_NAME = "cluster_name";

    /** An image without any definition, not even a vhost. */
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

    /** All vhosts by name. */
    public SortedMap<VhostName, VhostDefinition> vhosts() {
        return vhosts;
    }

    public @Nullable UserDefinition user(UserName name) {
        return users.get(name);
    }

    /** Whether the user exists, and has this tag. */
    public boolean hasTag(Creator creator, String tag) {
        Creator.Grant grant = creator.grant();
        boolean isGranted = grant != null && grant.tags().contains(tag);
        if (!creator.hasInternalRights()) {
            return isGranted;
        }
        UserDefinition user = users.get(creator.name());
        return user != null && (isGranted || user.tags().contains(tag));
    }

    /** All users by name. */
    public SortedMap<UserName, UserDefinition> users() {
        return users;
    }

    /** The limits max-connections and max-channels of a user, as far as they are set. */
    public Map<String, Object> userLimits(UserName name) {
        return userLimits.getOrDefault(name, Map.of());
    }

    /** The limits of all users that have any. */
    public SortedMap<UserName, Map<String, Object>> userLimits() {
        return userLimits;
    }

    public @Nullable PermissionDefinition permission(UserName user, VhostName vhost) {
        return inVhost(permissions, vhost).get(user);
    }

    /** The permissions of all users in a vhost. */
    public Collection<PermissionDefinition> permissions(VhostName vhost) {
        return inVhost(permissions, vhost).values();
    }

    public @Nullable TopicPermissionDefinition topicPermission(UserName user, VhostName vhost, String exchange) {
        return inVhost(topicPermissions, vhost).get(new TopicKey(user, exchange));
    }

    /** The topic permissions of all users in a vhost. */
    public Collection<TopicPermissionDefinition> topicPermissions(VhostName vhost) {
        return inVhost(topicPermissions, vhost).values();
    }

    /** The policies of a vhost by name. */
    public SortedMap<String, PolicyDefinition> policies(VhostName vhost) {
        return inVhost(policies, vhost);
    }

    /** The operator policies of a vhost by name. */
    public SortedMap<String, PolicyDefinition> operatorPolicies(VhostName vhost) {
        return inVhost(operatorPolicies, vhost);
    }

    public @Nullable ParameterDefinition parameter(VhostName vhost, String component, String name) {
        return inVhost(parameters, vhost).get(new ParameterKey(component, name));
    }

    /** The parameters of a vhost, by component and name. */
    public Collection<ParameterDefinition> parameters(VhostName vhost) {
        return inVhost(parameters, vhost).values();
    }

    /** The parameters of the whole cluster. Values are JSON values. */
    public SortedMap<String, Object> globalParameters() {
        return globalParameters;
    }

    public InternalState internal() {
        return internal;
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

    /** Empty if the cluster has none. */
    public String clusterName() {
        return String.valueOf(globalParameters().getOrDefault(CLUSTER_NAME, ""));
    }

    public @Nullable ExchangeDefinition exchange(ExchangeName name) {
        return inVhost(exchanges, name.vhost()).get(name.value());
    }

    /** The exchanges of a vhost by name, including the predeclared ones. */
    public SortedMap<String, ExchangeDefinition> exchanges(VhostName vhost) {
        return inVhost(exchanges, vhost);
    }

    public @Nullable QueueDefinition queue(QueueName name) {
        return inVhost(QueueKind.of(name).isInternal() ? internalQueues : queues, name.vhost())
                .get(name.value());
    }

    /** The ordinary queues of a vhost by name. */
    public SortedMap<String, QueueDefinition> queues(VhostName vhost) {
        return inVhost(queues, vhost);
    }

    /** The internal queues of a vhost by name. */
    public SortedMap<String, QueueDefinition> internalQueues(VhostName vhost) {
        return inVhost(internalQueues, vhost);
    }

    /** The queues of all kinds, for what concerns their replicas and policies. */
    public SortedMap<String, QueueDefinition> allQueues(VhostName vhost) {
        return inVhost(queues, vhost).plusAll(inVhost(internalQueues, vhost));
    }

    /** The owner of an exclusive queue; null for other or unknown queues. */
    public @Nullable QueueOwner owner(QueueName name) {
        return owners.get(name);
    }

    /** All exclusive queues with their owners. */
    public SortedMap<QueueName, QueueOwner> owners() {
        return owners;
    }

    /** The bindings with this exchange as source. The implicit bindings of the default exchange are not included. */
    public NavigableSet<BindingDefinition> bindingsFrom(ExchangeName source) {
        return bindingsBySource(source);
    }

    /** The bindings with this queue as destination. */
    public Set<BindingDefinition> bindingsTo(QueueName queue) {
        return bindingsByDestination(new Target(queue.vhost(), Kind.QUEUE, queue.value()));
    }

    /** The bindings with this exchange as destination. */
    public Set<BindingDefinition> bindingsTo(ExchangeName exchange) {
        return bindingsByDestination(Target.of(exchange));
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
            TreePMap<VhostName, TreePMap<K, V>> byVhost, VhostName vhost) {
        return byVhost.getOrDefault(vhost, TreePMap.empty());
    }
}
