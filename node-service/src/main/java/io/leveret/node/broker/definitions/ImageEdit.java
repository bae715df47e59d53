package io.leveret.node.broker.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Kind;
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
import io.leveret.node.broker.definitions.DefinitionsImage.ParameterKey;
import io.leveret.node.broker.definitions.DefinitionsImage.TopicKey;
import io.leveret.node.broker.diagnosis.ConsumerHistory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * Builds the next {@link DefinitionsImage} from the current one, and records the delta. Keeps the indexes consistent,
 * and leaves no references to deleted objects. The caller checks whether an edit is allowed. Not thread-safe.
 */
final class ImageEdit {
    TreePMap<VhostName, VhostDefinition> vhosts = TreePMap.empty();
    TreePMap<UserName, UserDefinition> users = TreePMap.empty();
    TreePMap<UserName, Map<String, Object>> userLimits = TreePMap.empty();
    TreePMap<VhostName, TreePMap<UserName, PermissionDefinition>> permissions = TreePMap.empty();
    TreePMap<VhostName, TreePMap<TopicKey, TopicPermissionDefinition>> topicPermissions = TreePMap.empty();
    TreePMap<VhostName, TreePMap<String, PolicyDefinition>> policies = TreePMap.empty();
    TreePMap<VhostName, TreePMap<String, PolicyDefinition>> operatorPolicies = TreePMap.empty();
    TreePMap<VhostName, TreePMap<ParameterKey, ParameterDefinition>> parameters = TreePMap.empty();
    TreePMap<String, Object> globalParameters = TreePMap.empty();
    InternalState internal = InternalState.EMPTY;
    TreePMap<VhostName, TreePMap<String, ExchangeDefinition>> exchanges = TreePMap.empty();
    TreePMap<VhostName, TreePMap<String, QueueDefinition>> queues = TreePMap.empty();
    TreePMap<VhostName, TreePMap<String, QueueDefinition>> internalQueues = TreePMap.empty();
    TreePMap<QueueName, QueueOwner> owners = TreePMap.empty();
    TreePMap<QueueName, QuorumGroup> quorumGroups = TreePMap.empty();
    TreePMap<VhostName, TreePMap<String, QueuePause>> pauses = TreePMap.empty();
    TreePMap<VhostName, TreePMap<Silence.Key, Silence>> silences = TreePMap.empty();
    TreePMap<QueueName, ConsumerHistory> consumerHistories = TreePMap.empty();
    TreePMap<ExchangeName, TreePSet<BindingDefinition>> bySource = TreePMap.empty();
    TreePMap<Target, TreePSet<BindingDefinition>> byDestination = TreePMap.empty();

    private final List<VhostName> vhostsCreated = new ArrayList<>();
    private final List<VhostName> vhostsDeleted = new ArrayList<>();
    private final List<ExchangeDefinition> exchangesDeclared = new ArrayList<>();
    private final List<ExchangeDefinition> exchangesDeleted = new ArrayList<>();
    private final List<QueueDefinition> queuesDeclared = new ArrayList<>();
    private final List<QueueDefinition> queuesDeleted = new ArrayList<>();
    private final List<QueueName> queuesUpdated = new ArrayList<>();
    private final List<BindingDefinition> bindingsAdded = new ArrayList<>();
    private final List<BindingDefinition> bindingsRemoved = new ArrayList<>();
    /** Auto-delete exchanges that lost their last binding. Queued, because recursion could overflow the stack. */
    private final Deque<ExchangeName> unboundExchanges = new ArrayDeque<>();

    final Set<VhostName> policiesChanged = new LinkedHashSet<>();
    final Set<UserName> accessChanged = new LinkedHashSet<>();
    boolean parametersChanged;
    /** Whether the change comes from the active cluster. */
    boolean isReplicated;

    /** Starts with empty definitions. */
    ImageEdit() {}

    ImageEdit(DefinitionsImage base) {
        vhosts = base.vhosts;
        users = base.users;
        userLimits = base.userLimits;
        permissions = base.permissions;
        topicPermissions = base.topicPermissions;
        policies = base.policies;
        operatorPolicies = base.operatorPolicies;
        parameters = base.parameters;
        globalParameters = base.globalParameters;
        internal = base.internal;
        exchanges = base.exchanges;
        queues = base.queues;
        internalQueues = base.internalQueues;
        owners = base.owners;
        quorumGroups = base.quorumGroups;
        pauses = base.pauses;
        silences = base.silences;
        consumerHistories = base.consumerHistories;
        bySource = base.bySource;
        byDestination = base.byDestination;
    }

    DefinitionsImage image() {
        return new DefinitionsImage(this);
    }

    DefinitionsDelta delta() {
        return new DefinitionsDelta(
                false,
                List.copyOf(vhostsCreated),
                List.copyOf(vhostsDeleted),
                List.copyOf(exchangesDeclared),
                List.copyOf(exchangesDeleted),
                List.copyOf(queuesDeclared),
                List.copyOf(queuesDeleted),
                List.copyOf(queuesUpdated),
                List.copyOf(bindingsAdded),
                List.copyOf(bindingsRemoved),
                Set.copyOf(policiesChanged),
                Set.copyOf(accessChanged),
                parametersChanged);
    }

    void createVhost(VhostDefinition vhost) {
        vhosts = vhosts.plus(vhost.name(), vhost);
        vhostsCreated.add(vhost.name());
        PredeclaredExchanges.of(vhost.name()).forEach(this::addExchange);
    }

    /** Adds the predeclared exchanges that are missing from vhosts created by an earlier version. */
    void addMissingPredeclaredExchanges() {
        for (VhostName vhost : vhosts.keySet()) {
            PredeclaredExchanges.of(vhost).stream()
                    .filter(exchange -> exchange(exchange.name()) == null)
                    .forEach(this::addExchange);
        }
    }

    void deleteVhost(VhostName name) {
        inVhost(queues, name)
                .plusAll(inVhost(internalQueues, name))
                .values()
                .forEach(queue -> deleteQueue(queue.name()));
        // deleteExchange() skips auto-delete exchanges that an earlier deletion has already removed.
        for (ExchangeDefinition exchange :
                DefinitionsImage.inVhost(exchanges, name).values()) {
            deleteExchange(exchange.name());
        }
        inVhost(permissions, name).values().forEach(permission -> accessChanged.add(permission.user()));
        inVhost(topicPermissions, name).values().forEach(permission -> accessChanged.add(permission.user()));
        if (policies.containsKey(name) || operatorPolicies.containsKey(name)) {
            policiesChanged.add(name);
        }
        parametersChanged |= parameters.containsKey(name);
        permissions = permissions.minus(name);
        topicPermissions = topicPermissions.minus(name);
        policies = policies.minus(name);
        operatorPolicies = operatorPolicies.minus(name);
        parameters = parameters.minus(name);
        internal = internal.withSettings(name, null).withReplication(name, null);
        vhosts = vhosts.minus(name);
        vhostsDeleted.add(name);
    }

    void deleteUser(UserName name) {
        users = users.minus(name);
        userLimits = userLimits.minus(name);
        for (VhostName vhost : vhosts.keySet()) {
            permissions = minus(permissions, vhost, name);
            for (TopicKey key : inVhost(topicPermissions, vhost).keySet()) {
                if (key.user().equals(name)) {
                    topicPermissions = minus(topicPermissions, vhost, key);
                }
            }
        }
        accessChanged.add(name);
    }

    @Nullable
    ExchangeDefinition exchange(ExchangeName name) {
        return inVhost(exchanges, name.vhost()).get(name.value());
    }

    @Nullable
    QueueDefinition queue(QueueName name) {
        return queuesOfSameKind(name.vhost(), name.value()).get(name.value());
    }

    /** Returns the vhost's internal or ordinary queues, depending on the kind of the given name. */
    private TreePMap<String, QueueDefinition> queuesOfSameKind(VhostName vhost, String name) {
        return inVhost(QueueKind.of(name).isInternal() ? internalQueues : queues, vhost);
    }

    boolean exists(Target target) {
        return target.kind() == Kind.QUEUE
                ? queuesOfSameKind(target.vhost(), target.name()).containsKey(target.name())
                : inVhost(exchanges, target.vhost()).containsKey(target.name());
    }

    void addExchange(ExchangeDefinition exchange) {
        exchanges = plus(exchanges, exchange.name().vhost(), exchange.name().value(), exchange);
        exchangesDeclared.add(exchange);
    }

    /** Deletes an exchange with all its bindings, and auto-delete exchanges that thereby lose their last binding. */
    void deleteExchange(ExchangeName name) {
        dropExchange(name);
        dropUnboundExchanges();
    }

    private void dropUnboundExchanges() {
        for (ExchangeName next = unboundExchanges.poll(); next != null; next = unboundExchanges.poll()) {
            dropExchange(next);
        }
    }

    private void dropExchange(ExchangeName name) {
        ExchangeDefinition exchange = exchange(name);
        if (exchange == null) {
            return;
        }
        exchanges = minus(exchanges, name.vhost(), name.value());
        exchangesDeleted.add(exchange);
        dropSilences(name.vhost(), true, name.value());
        bindingsFrom(name).forEach(this::dropBinding);
        bindingsTo(Target.of(name)).forEach(this::dropBinding);
        if (DelayQueue.isNeededBy(exchange) && !internal.isEnabled(Feature.ATOMIC_DELETION)) {
            dropQueue(DelayQueue.nameFor(name));
        }
    }

    void addQueue(QueueDefinition queue, @Nullable QueueOwner owner) {
        if (queue.kind().isInternal()) {
            internalQueues =
                    plus(internalQueues, queue.name().vhost(), queue.name().value(), queue);
        } else {
            queues = plus(queues, queue.name().vhost(), queue.name().value(), queue);
        }
        if (owner != null) {
            owners = owners.plus(queue.name(), owner);
        }
        queuesDeclared.add(queue);
    }

    void updateQueue(QueueDefinition queue) {
        queues = plus(queues, queue.name().vhost(), queue.name().value(), queue);
        queuesUpdated.add(queue.name());
    }

    /** Deletes a queue, its bindings, and auto-delete exchanges left unbound. Returns false if it does not exist. */
    boolean deleteQueue(QueueName name) {
        boolean existed = dropQueue(name);
        dropUnboundExchanges();
        return existed;
    }

    private boolean dropQueue(QueueName name) {
        QueueDefinition queue = queue(name);
        if (queue == null) {
            return false;
        }
        queues = minus(queues, name.vhost(), name.value());
        internalQueues = minus(internalQueues, name.vhost(), name.value());
        owners = owners.minus(name);
        quorumGroups = quorumGroups.minus(name);
        consumerHistories = consumerHistories.minus(name);
        dropSilences(name.vhost(), false, name.value());
        if (pause(name) != null) {
            setPause(name, null);
        }
        queuesDeleted.add(queue);
        bindingsTo(new Target(name.vhost(), Kind.QUEUE, name.value())).forEach(this::dropBinding);
        return true;
    }

    private void dropSilences(VhostName vhost, boolean isExchange, String name) {
        TreePMap<Silence.Key, Silence> all = inVhost(silences, vhost);
        Silence.Key key = all.ceilingKey(new Silence.Key(vhost, isExchange, name, ""));
        while (key != null && key.isExchange() == isExchange && key.name().equals(name)) {
            silences = minus(silences, vhost, key);
            key = all.higherKey(key);
        }
    }

    @Nullable
    QueuePause pause(QueueName name) {
        return inVhost(pauses, name.vhost()).get(name.value());
    }

    void setPause(QueueName name, @Nullable QueuePause pause) {
        pauses = pause == null
                ? minus(pauses, name.vhost(), name.value())
                : plus(pauses, name.vhost(), name.value(), pause);
        parametersChanged = true;
    }

    TreePSet<BindingDefinition> bindingsFrom(ExchangeName source) {
        return bySource.getOrDefault(source, TreePSet.empty(BindingOrder.INSTANCE));
    }

    private TreePSet<BindingDefinition> bindingsTo(Target target) {
        return byDestination.getOrDefault(target, TreePSet.empty(BindingOrder.INSTANCE));
    }

    /** Adds a binding. Returns false if it already exists. */
    boolean addBinding(BindingDefinition binding) {
        TreePSet<BindingDefinition> existing = bindingsFrom(binding.source());
        if (existing.contains(binding)) {
            return false;
        }
        Target target = Target.of(binding);
        bySource = bySource.plus(binding.source(), existing.plus(binding));
        byDestination = byDestination.plus(target, bindingsTo(target).plus(binding));
        bindingsAdded.add(binding);
        return true;
    }

    /** Removes a binding, and an auto-delete source exchange left unbound. Returns false if the binding is absent. */
    boolean removeBinding(BindingDefinition binding) {
        boolean existed = dropBinding(binding);
        dropUnboundExchanges();
        return existed;
    }

    private boolean dropBinding(BindingDefinition binding) {
        TreePSet<BindingDefinition> existing = bindingsFrom(binding.source());
        if (!existing.contains(binding)) {
            return false;
        }
        Target target = Target.of(binding);
        TreePSet<BindingDefinition> outgoing = existing.minus(binding);
        TreePSet<BindingDefinition> incoming = bindingsTo(target).minus(binding);
        bySource = outgoing.isEmpty() ? bySource.minus(binding.source()) : bySource.plus(binding.source(), outgoing);
        byDestination = incoming.isEmpty() ? byDestination.minus(target) : byDestination.plus(target, incoming);
        bindingsRemoved.add(binding);
        ExchangeDefinition source = exchange(binding.source());
        if (source != null && source.isAutoDelete() && outgoing.isEmpty()) {
            unboundExchanges.add(source.name());
        }
        return true;
    }

    static <K extends Comparable<K>, V> TreePMap<K, V> inVhost(
            TreePMap<VhostName, TreePMap<K, V>> map, VhostName vhost) {
        return DefinitionsImage.inVhost(map, vhost);
    }

    static <K extends Comparable<K>, V> TreePMap<VhostName, TreePMap<K, V>> plus(
            TreePMap<VhostName, TreePMap<K, V>> map, VhostName vhost, K key, V value) {
        return map.plus(vhost, inVhost(map, vhost).plus(key, value));
    }

    static <K extends Comparable<K>, V> TreePMap<VhostName, TreePMap<K, V>> minus(
            TreePMap<VhostName, TreePMap<K, V>> map, VhostName vhost, K key) {
        TreePMap<K, V> remaining = inVhost(map, vhost).minus(key);
        return remaining.isEmpty() ? map.minus(vhost) : map.plus(vhost, remaining);
    }
}
