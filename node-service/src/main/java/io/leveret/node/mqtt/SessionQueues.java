package io.leveret.node.mqtt;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.node.broker.definitions.BindingOrder;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.QueueOwner;
import io.leveret.node.broker.vhost.QueueDeclaration;
import io.leveret.node.clients.ConnectionContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Maintains the queues and bindings that make up a session. An existing queue is used whatever its arguments are. A method that changes anything may suspend the channel, and so must end its step. Used on the connection's event loop. */
final class SessionQueues {
    /** How long a shared queue outlives members without a persistent session, so that they can reconnect. */
    private static final long MIN_SHARED_EXPIRY_MILLIS = 60_000;

    private static final int MAX_CONCURRENT_UPDATES = 128;
    private static final long NEVER = Long.MAX_VALUE;

    private final SessionContext session;
    private final ConnectionContext context;

    private CompletableFuture<Void> changes = CompletableFuture.completedFuture(null);

    SessionQueues(SessionContext session) {
        this.session = session;
        this.context = session.connection();
    }

    private QueueName name(int qos) {
        return context.queueName(session.options().queue(qos));
    }

    private List<QueueName> existing(DefinitionsImage image) {
        return Stream.of(name(0), name(1))
                .filter(queue -> image.queue(queue) != null)
                .toList();
    }

    private ExchangeName exchange() {
        return context.exchangeName(session.config().exchange());
    }

    /** Whether the session has a queue for this QoS that outlives connections. */
    boolean isStored(DefinitionsImage image, int qos) {
        return image.queue(name(qos)) != null && image.owner(name(qos)) == null;
    }

    private Stream<BindingDefinition> bindings(DefinitionsImage image, int qos) {
        return image.bindingsTo(name(qos)).stream()
                .filter(binding -> binding.source().equals(exchange()));
    }

    /** Returns the subscriptions of the stored queues, those with QoS 0 first. */
    List<TopicSubscription> storedSubscriptions(DefinitionsImage image) {
        return Stream.of(0, 1)
                .filter(qos -> isStored(image, qos))
                .flatMap(qos ->
                        bindings(image, qos).map(binding -> TopicSubscription.of(binding, qos, session.options())))
                .toList();
    }

    /** Checks that the user may consume and delete the queues that the client id already has. */
    void checkExisting(DefinitionsImage image) {
        existing(image).forEach(this::checkUse);
    }

    private void checkUse(QueueName queue) {
        context.permissions().checkDeleteQueue(queue);
        context.permissions().checkReadQueue(queue);
    }

    void checkSubscribe(TopicSubscription subscription) {
        for (BindingDefinition binding : bindingsFor(subscription)) {
            QueueName queue = context.queueName(binding.destination().name());
            checkUse(queue);
            context.permissions().checkBind(queue, exchange(), subscription.currentKey(session.config()));
        }
    }

    /** Whether the subscription is a binding of one of the session's own queues. */
    boolean usesOwnQueue(TopicSubscription subscription) {
        return !subscription.isShared() || session.options().isPersistent();
    }

    private List<BindingDefinition> bindingsFor(TopicSubscription subscription) {
        List<BindingDefinition> bindings = new ArrayList<>(2);
        if (usesOwnQueue(subscription)) {
            bindings.add(ownBinding(subscription));
        }
        if (subscription.isShared()) {
            bindings.add(sharedBinding(subscription));
        }
        return bindings;
    }

    private BindingDefinition ownBinding(TopicSubscription subscription) {
        return binding(
                session.options().queue(subscription.qos()),
                subscription.key(),
                subscription.bindingArguments(session.options().isV5()));
    }

    private BindingDefinition sharedBinding(TopicSubscription subscription) {
        return binding(subscription.sharedQueue(), subscription.filterKey(), Map.of());
    }

    private BindingDefinition binding(String queue, String key, Map<String, Object> arguments) {
        return new BindingDefinition(
                exchange(), new BindingDefinition.Destination(BindingDefinition.Kind.QUEUE, queue), key, arguments);
    }

    /** Rebinds the stored subscriptions that were made with the other topic mapping. */
    void remapFilters() {
        if (!session.options().isCleanStart()) {
            session.withDefinitions(image -> awaitAll(Stream.of(SubscriptionRemapper.remap(session, image))));
        }
    }

    /** Deletes the exclusive queues of the client id's earlier connections. */
    void deleteStale() {
        session.withDefinitions(image -> {
            List<CompletionStage<?>> deletions = new ArrayList<>();
            for (QueueName queue : existing(image)) {
                QueueOwner owner = image.owner(queue);
                if (owner != null && !owner.toString().equals(context.owner())) {
                    deletions.add(context.vhost().deleteAbandonedQueue(queue.value(), owner));
                }
            }
            awaitAll(deletions.stream());
        });
    }

    void deleteStored(DefinitionsImage image) {
        deleteStored(image, List.of(0, 1));
    }

    void deleteStored(DefinitionsImage image, List<Integer> qosLevels) {
        awaitAll(qosLevels.stream()
                .filter(qos -> isStored(image, qos))
                .map(qos -> context.vhost().deleteQueue(name(qos).value(), false, false, context.owner())));
    }

    /**
     * Returns the update that takes the session's bindings to their state after the changes. A subscription that a later
     * change replaces still gets its queues.
     */
    TopologyUpdate plan(List<SubscriptionChange> changes, DefinitionsImage image) {
        Plan plan = new Plan(image);
        for (SubscriptionChange change : changes) {
            TopicSubscription subscription = change.subscription();
            BindingDefinition own = change.isRemoval() || !usesOwnQueue(subscription) ? null : ownBinding(subscription);
            if (own != null && change.isFinal()) {
                plan.bind(own);
            } else if (own != null) {
                plan.declare(own.destination().name());
            }
            if (subscription.isShared() && !change.isRemoval()) {
                plan.bind(sharedBinding(subscription));
            }
            if (change.isFinal()) {
                plan.unbindOthers(subscription.key(), own);
            }
        }
        return plan.update;
    }

    /** Recreates the queues of shared subscriptions if they have been deleted. */
    void restoreShared(List<TopicSubscription> shared) {
        session.withDefinitions(image -> {
            Plan plan = new Plan(image);
            shared.forEach(subscription -> plan.bind(sharedBinding(subscription)));
            plan.update.commit(() -> {}, null);
        });
    }

    /** Adds to an update only what the definitions and the update itself lack. */
    private final class Plan {
        private final DefinitionsImage image;
        private final TopologyUpdate update = new TopologyUpdate(session, stage -> track(Stream.of(stage)));
        private final Set<String> knownQueues = new HashSet<>();

        Plan(DefinitionsImage image) {
            this.image = image;
        }

        void declare(String queue) {
            if (knownQueues.add(queue) && image.queue(context.queueName(queue)) == null) {
                update.declare(declaration(queue, image));
            }
        }

        void bind(BindingDefinition binding) {
            if (!image.hasBinding(binding)) {
                declare(binding.destination().name());
                update.bind(binding);
            }
        }

        /** Removes the session's bindings with a key, except for one. */
        void unbindOthers(String key, @Nullable BindingDefinition kept) {
            for (int qos = 0; qos <= 1; qos++) {
                for (BindingDefinition binding : withKey(image.bindingsTo(name(qos)), key)) {
                    if (kept == null || BindingOrder.INSTANCE.compare(binding, kept) != 0) {
                        update.unbind(binding);
                    }
                }
            }
        }
    }

    /** Returns the bindings that have the MQTT exchange and a key, without visiting the others. */
    private Set<BindingDefinition> withKey(NavigableSet<BindingDefinition> bindings, String key) {
        return bindings.subSet(
                BindingOrder.lowerBound(exchange(), key), BindingOrder.lowerBound(exchange(), key + '\0'));
    }

    private QueueDeclaration declaration(String queue, DefinitionsImage image) {
        ConnectOptions options = session.options();
        boolean isQos0 = queue.equals(options.queue(0));
        boolean isShared = !isQos0 && !queue.equals(options.queue(1));
        boolean isDurable = isShared || options.isPersistent();
        Map<String, Object> arguments = new HashMap<>();
        if (isQos0) {
            arguments.putAll(session.config().backlogLimits().qos0Arguments());
        }
        long expiry = Math.max(isShared ? MIN_SHARED_EXPIRY_MILLIS : 0, toMillis(options.expirySeconds()));
        if (isDurable && expiry != NEVER) {
            arguments.put(PolicyKey.EXPIRES.argument(), expiry);
        }
        if (isDurable && !isQos0 && session.config().usesQuorumQueues()) {
            arguments.put(QueueType.ARGUMENT, "quorum");
        } else if (isDurable && image.vhostSettings(context.vhost().name()).defaultQueueType() != null) {
            arguments.put(QueueType.ARGUMENT, "classic");
        }
        return new QueueDeclaration(queue, false, isDurable, !isDurable, false, arguments);
    }

    /** Changes the expiry of the stored queues, which keep their messages. */
    void setExpiry(long seconds) {
        long millis = toMillis(seconds);
        session.withDefinitions(image -> awaitAll(existing(image).stream()
                .filter(queue -> image.owner(queue) == null && expiryMillis(image, queue) != millis)
                .map(queue -> context.vhost().setQueueExpiry(queue.value(), millis))));
    }

    /** Gives the queue of each shared subscription the longest expiry among its members' sessions. */
    void updateSharedExpiry(List<TopicSubscription> shared) {
        if (shared.isEmpty()) {
            return;
        }
        session.withDefinitions(image -> {
            List<CompletionStage<?>> updates = new ArrayList<>();
            int next = 0;
            while (next < shared.size() && updates.size() < MAX_CONCURRENT_UPDATES) {
                TopicSubscription subscription = shared.get(next++);
                QueueName queue = context.queueName(subscription.sharedQueue());
                long millis = sharedExpiryMillis(subscription, image);
                if (image.queue(queue) != null && expiryMillis(image, queue) != millis) {
                    updates.add(context.vhost().setQueueExpiry(queue.value(), millis));
                }
            }
            if (!updates.isEmpty()) {
                // Check again afterwards, because another member may have joined in the meantime.
                List<TopicSubscription> checked = shared.subList(0, next);
                List<TopicSubscription> rest = shared.subList(next, shared.size());
                session.runFirst(List.of(() -> updateSharedExpiry(checked), () -> updateSharedExpiry(rest)));
                awaitAll(updates.stream());
            }
        });
    }

    private long sharedExpiryMillis(TopicSubscription subscription, DefinitionsImage image) {
        long millis = MIN_SHARED_EXPIRY_MILLIS;
        for (BindingDefinition member : withKey(image.bindingsFrom(exchange()), subscription.key())) {
            QueueName queue = context.queueName(member.destination().name());
            millis = Math.max(millis, expiryMillis(image, queue));
        }
        return millis;
    }

    private static long expiryMillis(DefinitionsImage image, QueueName name) {
        QueueDefinition queue = image.queue(name);
        return queue == null ? NEVER : DefinitionChange.SetQueueExpiry.millisOf(queue);
    }

    private static long toMillis(long seconds) {
        long millis = TimeUnit.SECONDS.toMillis(seconds);
        return seconds == MqttConfig.NEVER_EXPIRES
                        || millis > PolicyKey.EXPIRES.argumentType().max()
                ? NEVER
                : millis;
    }

    private void awaitAll(Stream<CompletionStage<?>> stages) {
        track(stages);
        session.await(changes, ignored -> {});
    }

    private void track(Stream<CompletionStage<?>> stages) {
        changes = CompletableFuture.allOf(Stream.concat(Stream.of(changes), stages)
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Completes, possibly with an error, when no change of the session's queues is in progress. */
    CompletionStage<Void> whenChangesEnded() {
        return changes;
    }
}
