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
import io.leveret.node.broker.vhost.DeclarationBatch;
import io.leveret.node.broker.vhost.QueueDeclaration;
import io.leveret.node.clients.ConnectionContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Maintains the queues and bindings that make up a session. An existing queue is used whatever its arguments are. A method that changes anything may suspend the channel, and so must end its step. Used on the connection's event loop. */
final class SessionQueues {
    /** How long a shared queue outlives members without a persistent session, so that they can reconnect. */
    private static final long MIN_SHARED_EXPIRY_MILLIS = 60_000;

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
                .flatMap(qos -> bindings(image, qos)
                        .map(binding -> TopicSubscription.of(
                                binding, qos, session.options().isV5())))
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
            context.permissions().checkBind(queue, exchange(), subscription.filterKey());
        }
    }

    /** Whether the subscription is a binding of one of the session's own queues. */
    boolean usesOwnQueue(TopicSubscription subscription) {
        return !subscription.isShared() || session.options().isPersistent();
    }

    private List<BindingDefinition> bindingsFor(TopicSubscription subscription) {
        List<BindingDefinition> bindings = new ArrayList<>(2);
        if (usesOwnQueue(subscription)) {
            bindings.add(binding(
                    session.options().queue(subscription.qos()),
                    subscription.key(),
                    subscription.bindingArguments(session.options().isV5())));
        }
        if (subscription.isShared()) {
            bindings.add(sharedBinding(subscription));
        }
        return bindings;
    }

    private BindingDefinition sharedBinding(TopicSubscription subscription) {
        return binding(subscription.sharedQueue(), subscription.filterKey(), Map.of());
    }

    private BindingDefinition binding(String queue, String key, Map<String, Object> arguments) {
        return new BindingDefinition(
                exchange(), new BindingDefinition.Destination(BindingDefinition.Kind.QUEUE, queue), key, arguments);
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

    /** Creates the missing queues and bindings of the subscriptions, with one command if possible. */
    void bind(Collection<TopicSubscription> subscriptions) {
        declare(subscriptions.stream()
                .flatMap(subscription -> bindingsFor(subscription).stream())
                .toList());
    }

    /** Recreates the queue of a shared subscription if it has been deleted. */
    void restoreShared(TopicSubscription subscription) {
        declare(List.of(sharedBinding(subscription)));
    }

    private void declare(List<BindingDefinition> bindings) {
        session.withDefinitions(image -> {
            List<BindingDefinition> missing = bindings.stream()
                    .filter(binding -> !image.hasBinding(binding))
                    .toList();
            List<QueueDeclaration> declarations = missing.stream()
                    .map(binding -> binding.destination().name())
                    .distinct()
                    .filter(queue -> image.queue(context.queueName(queue)) == null)
                    .map(queue -> declaration(queue, image))
                    .toList();
            DeclarationBatch batch = context.vhost().newBatch(context.owner());
            if (batch != null
                    && declarations.stream().allMatch(batch::addQueue)
                    && missing.stream().allMatch(batch::addBinding)) {
                CompletionStage<Boolean> committed = batch.commit();
                track(Stream.of(committed));
                session.await(committed, isCommitted -> {
                    if (!isCommitted) {
                        declareIndividually(declarations, bindings);
                    }
                });
            } else {
                declareIndividually(declarations, bindings);
            }
        });
    }

    private void declareIndividually(List<QueueDeclaration> declarations, List<BindingDefinition> bindings) {
        List<Runnable> steps = new ArrayList<>();
        for (QueueDeclaration declaration : declarations) {
            steps.add(() -> session.withDefinitions(image -> {
                if (image.queue(context.queueName(declaration.name())) == null) {
                    awaitAll(Stream.of(context.vhost().declareQueue(declaration, context.owner())));
                }
            }));
        }
        steps.add(() -> awaitAll(bindings.stream()
                .map(binding -> context.vhost()
                        .bindQueue(
                                binding.destination().name(),
                                binding.source().value(),
                                binding.bindingKey(),
                                binding.arguments(),
                                context.owner()))));
        session.runFirst(steps);
    }

    private QueueDeclaration declaration(String queue, DefinitionsImage image) {
        ConnectOptions options = session.options();
        boolean isQos0 = queue.equals(options.queue(0));
        boolean isShared = !isQos0 && !queue.equals(options.queue(1));
        boolean isDurable = isShared || options.isPersistent();
        Map<String, Object> arguments = new HashMap<>();
        if (isQos0 && session.config().maxQos0Backlog() > 0) {
            arguments.put(PolicyKey.MAX_LENGTH.argument(), session.config().maxQos0Backlog());
            arguments.put(PolicyKey.OVERFLOW.argument(), "drop-head");
        }
        long expiry = isShared ? MIN_SHARED_EXPIRY_MILLIS : toMillis(options.expirySeconds());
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

    /** Removes the session's bindings with these keys, except for those of the given subscriptions. */
    void unbind(Set<String> keys, Collection<TopicSubscription> kept) {
        Set<BindingDefinition> current = new TreeSet<>(BindingOrder.INSTANCE);
        kept.forEach(subscription -> current.addAll(bindingsFor(subscription)));
        session.withDefinitions(image -> awaitAll(Stream.concat(bindings(image, 0), bindings(image, 1))
                .filter(binding -> keys.contains(binding.bindingKey()) && !current.contains(binding))
                .map(binding -> context.vhost()
                        .unbindQueue(
                                binding.destination().name(),
                                binding.source().value(),
                                binding.bindingKey(),
                                binding.arguments(),
                                context.owner()))));
    }

    /** Changes the expiry of the stored queues, which keep their messages. */
    void setExpiry(long seconds) {
        long millis = toMillis(seconds);
        session.withDefinitions(image -> awaitAll(existing(image).stream()
                .filter(queue -> image.owner(queue) == null && expiryMillis(image, queue) != millis)
                .map(queue -> context.vhost().setQueueExpiry(queue.value(), millis))));
    }

    /** Gives a shared queue the longest expiry among its members' sessions. */
    void updateSharedExpiry(TopicSubscription subscription) {
        session.withDefinitions(image -> {
            long millis = MIN_SHARED_EXPIRY_MILLIS;
            String key = subscription.key();
            for (BindingDefinition member : image.bindingsFrom(exchange())
                    .subSet(
                            BindingOrder.lowerBound(exchange(), key),
                            BindingOrder.lowerBound(exchange(), key + '\0'))) {
                millis = Math.max(
                        millis,
                        expiryMillis(
                                image, context.queueName(member.destination().name())));
            }
            QueueName queue = context.queueName(subscription.sharedQueue());
            if (image.queue(queue) != null && expiryMillis(image, queue) != millis) {
                // Check again afterwards, because another member may have joined in the meantime.
                session.await(
                        context.vhost().setQueueExpiry(queue.value(), millis),
                        ignored -> updateSharedExpiry(subscription));
            }
        });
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
