package io.leveret.node.broker.vhost;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.DelayedRetry;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.definition.ResolvedSettings;
import io.leveret.model.timeline.DroppedMessages;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.broker.definitions.QueueOwner;
import io.leveret.node.broker.exchange.RouteTrace;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.Removal;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Declares and deletes the exchanges, queues and bindings of one vhost, and accepts messages through a
 * {@link PublishPath}. Thread-safe. The caller checks the permissions for declarations; any other refusal fails the
 * returned stage with a {@link BrokerException}. Stages may complete on any thread, after this node has applied the
 * change.
 *
 * <p>The {@code owner} parameters identify the client's connection, as {@code <node name>/<boot>/<number>}, and control
 * access to exclusive queues. An empty owner denotes an administrator, or another caller without a connection.
 */
public final class VirtualHost {

    private final VhostName name;
    private final VhostServices services;
    private final LongAdder declareCount;
    private final Router router;
    private final PolicyMatcherCache policies;
    private final Firehose firehose;
    private final ExclusiveQueues exclusiveQueues;
    private final RemovalReporter removals;
    private final QueueDeclarations queues;
    private final ExchangeDeclarations exchanges;

    VirtualHost(
            VhostName name,
            VhostServices services,
            LongAdder declareCount,
            InternalPublisher tracer,
            RouteCache routes) {
        this.name = name;
        this.services = services;
        this.declareCount = declareCount;
        this.router = new Router(name, services, routes);
        this.policies = new PolicyMatcherCache();
        this.firehose = new Firehose(
                services.publishing().node(),
                name,
                services.definitions(),
                message -> tracer.publish(publishPath(PublishSource.NOTICE), message));
        this.exclusiveQueues = new ExclusiveQueues(services.definitions());
        DefinitionSubmitter submitter = new DefinitionSubmitter(services.definitions(), Definitions.INTERNAL_AUTHOR);
        this.removals = new RemovalReporter(services, null);
        this.queues = new QueueDeclarations(name, services, submitter, exclusiveQueues, removals);
        this.exchanges = new ExchangeDeclarations(services.definitions(), services.queues(), submitter, removals);
    }

    private VirtualHost(VirtualHost original, String author, @Nullable Consumer<Removal> onRemoved) {
        this.name = original.name;
        this.services = original.services;
        this.declareCount = original.declareCount;
        this.router = original.router;
        this.policies = original.policies;
        this.firehose = original.firehose;
        this.exclusiveQueues = original.exclusiveQueues;
        DefinitionSubmitter submitter = new DefinitionSubmitter(services.definitions(), author);
        this.removals = new RemovalReporter(services, onRemoved);
        this.queues = new QueueDeclarations(name, services, submitter, exclusiveQueues, removals);
        this.exchanges = new ExchangeDeclarations(services.definitions(), services.queues(), submitter, removals);
    }

    /** Returns a view of this vhost whose declarations and deletions are attributed to the given user in events. */
    public VirtualHost asUser(String author) {
        return new VirtualHost(this, author, null);
    }

    /** Like {@link #asUser(String)}, and reports each purge or deletion that drops messages before it completes. */
    public VirtualHost asUser(String author, Consumer<Removal> onRemoved) {
        return new VirtualHost(this, author, onRemoved);
    }

    /** Returns a view for a client's connection, whose removals are recorded in the timeline. */
    public VirtualHost asClient(Removal.Requester client) {
        return asUser(client.user(), removal -> services.removals().onRemoved(removal, client));
    }

    public VhostName name() {
        return name;
    }

    /** Whether cross-cluster replication has made the message ids unique among the queues of one name. */
    public boolean hasOwnEpochRange() {
        return services.definitions().image().replication(name()).epochBase() != 0;
    }

    public Firehose firehose() {
        return firehose;
    }

    public ReplyRoutes replies() {
        return services.publishing().replies();
    }

    /** Creates a {@link PublishPath} for messages published by the broker or its operator. */
    public PublishPath publishPath(PublishSource source) {
        return new PublishPath(source, name, router, firehose, services.publishing(), null);
    }

    /** Creates a {@link PublishPath} for a user's messages, which are counted in the node's statistics. */
    public PublishPath publishPath(
            PublishSource source, PermissionChecker permissions, Supplier<Firehose.TraceContext> trace) {
        return publishPath(source, permissions, trace, services.publishing().totals());
    }

    /** Creates a {@link PublishPath} for a publisher that has its own statistics counters. */
    public PublishPath publishPath(
            PublishSource source,
            PermissionChecker permissions,
            Supplier<Firehose.TraceContext> trace,
            PublishServices.PublishRecorder recorder) {
        return new PublishPath(
                source,
                name,
                router,
                firehose,
                services.publishing(),
                new PublishPath.UserContext(permissions, trace, recorder));
    }

    /**
     * Routes a message and records how, without sending, counting or caching anything. Accepts an internal exchange.
     * Throws {@link BrokerException} if the exchange does not exist, or CC or BCC is invalid.
     */
    public RoutedMessage traceRoute(Message message, DefinitionsImage image, RouteTrace trace) {
        return new Router(name, services, new RouteCache(policies, trace)).route(message, image, false);
    }

    /** Refreshes an earlier routing result: drops deleted queues, and replaces redeclared ones. */
    public RoutedMessage refreshHandles(RoutedMessage earlier) {
        return router.refreshHandles(earlier);
    }

    /** Completes when this node has applied everything that the cluster had committed before this call. */
    public CompletionStage<Void> catchUp() {
        return DefinitionSubmitter.translateFailure(services.definitions().fetchLatest());
    }

    /** Whether this node's definitions include every change that any node has confirmed to a client. */
    public boolean isCurrent() {
        return services.definitions().currentImage() != null;
    }

    /** Completes when {@link #isCurrent} is worth checking again. */
    public CompletionStage<Void> whenCurrent() {
        return DefinitionSubmitter.whenCurrent(services.definitions());
    }

    /** Generates a unique name: the prefix, a hyphen and 22 random characters. */
    public String generateName(String prefix) {
        return Names.generate(prefix, services.randomness());
    }

    public CompletionStage<DeclaredQueue> declareQueue(QueueDeclaration request, String owner) {
        return declareQueue(request, owner, null);
    }

    /** Declares a queue. If {@code absentError} is not null, fails with it instead of creating the queue. */
    public CompletionStage<DeclaredQueue> declareQueue(
            QueueDeclaration request, String owner, @Nullable RuntimeException absentError) {
        declareCount.increment();
        return absentError == null
                ? queues.declare(request, owner)
                : queues.declareExisting(request, owner, absentError);
    }

    /** Starts a batch of a connection's declarations, or returns null if the local definitions may be stale. */
    public @Nullable DeclarationBatch newBatch(String owner, int maxSize) {
        DefinitionsImage image = services.definitions().currentImage();
        return image == null ? null : new DeclarationBatch(queues, declareCount, owner, maxSize, image);
    }

    /** Handles a passive queue.declare. */
    public CompletionStage<DeclaredQueue> declareQueuePassive(String queue, String owner) {
        return queues.declarePassive(queueName(queue), owner);
    }

    /** Deletes a queue, and returns its message count, or 0 if there is no such queue. */
    public CompletionStage<Long> deleteQueue(String queue, boolean ifUnused, boolean ifEmpty, String owner) {
        return queues.delete(queueName(queue), ifUnused, ifEmpty, owner);
    }

    /** Deletes an exclusive queue if it still has this owner. Does not ask its leader, whose node may be frozen. */
    public CompletionStage<?> deleteAbandonedQueue(String queue, QueueOwner owner) {
        return queues.changeIfPresent(new DefinitionChange.DeleteQueueIfOwner(queueName(queue), owner));
    }

    /** See {@link DefinitionChange.SetQueueExpiry}. Does nothing if there is no such queue. */
    public CompletionStage<?> setQueueExpiry(String queue, long millis) {
        return queues.changeIfPresent(new DefinitionChange.SetQueueExpiry(queueName(queue), millis));
    }

    /** Removes the ready messages of a queue, and returns their number. */
    public CompletionStage<Long> purge(String queue, String owner) {
        return openQueue(queue, owner)
                .thenCompose(handle -> {
                    boolean isReported = removals.covers(handle.name());
                    return handle.purge().thenApply(count -> {
                        if (isReported) {
                            removals.report(Removal.ofPurge(handle.name(), count));
                        }
                        return count;
                    });
                })
                .exceptionallyCompose(error -> DefinitionSubmitter.failed(DefinitionSubmitter.translate(error)));
    }

    /** Finds a queue for a consumer or for basic.get. */
    public CompletionStage<QueueHandle> openQueue(String queue, String owner) {
        return queues.open(queueName(queue), owner);
    }

    /** Fast path for {@link #openQueue}. Returns null if the queue is unknown locally or is locked by its owner. */
    public @Nullable QueueHandle findQueue(String queue, String owner) {
        return queues.find(queueName(queue), owner);
    }

    /** Returns a queue's consumer timeout: the lower of its argument and its policy, or empty if neither is set. */
    public OptionalLong consumerTimeoutMillis(QueueName queue) {
        DefinitionsImage image = services.definitions().image();
        QueueDefinition definition = image.queue(queue);
        if (definition == null) {
            return OptionalLong.empty();
        }
        Map<String, Object> policy = policies.forQueue(image, definition).definition();
        return ResolvedSettings.of(definition, policy).value(PolicyKey.CONSUMER_TIMEOUT) instanceof Number millis
                ? OptionalLong.of(millis.longValue())
                : OptionalLong.empty();
    }

    /** Returns the effective settings of a queue, or the defaults if it does not exist. */
    public QueueSettings queueSettings(QueueName queue) {
        DefinitionsImage image = services.definitions().image();
        QueueDefinition definition = image.queue(queue);
        return definition == null
                ? QueueSettings.NONE
                : QueueSettings.of(
                        definition, policies.forQueue(image, definition).definition());
    }

    /** Records the coming deletion of an exclusive queue, which is routine and so is not recorded otherwise. */
    public void recordExclusiveDeletion(QueueName queue, DroppedMessages dropped, Removal.Requester requester) {
        if (services.definitions().image().owner(queue) != null) {
            services.removals().onRemoved(Removal.ofDeletion(queue, dropped), requester);
        }
    }

    /** Whether a queue counts the messages that a cleanly closing consumer returns. */
    public boolean countsCleanClose(QueueName queue) {
        DefinitionsImage image = services.definitions().image();
        QueueDefinition definition = image.queue(queue);
        return definition == null
                || DelayedRetry.countsCleanClose(
                        definition.arguments(),
                        policies.forQueue(image, definition).definition());
    }

    public CompletionStage<Void> bindQueue(
            String queue, String exchange, String key, Map<String, Object> args, String owner) {
        if (QueueKind.of(queue).isInternal()) {
            return DefinitionSubmitter.refused(
                    BrokerException.Kind.ACCESS_REFUSED, "cannot bind internal queue " + queueName(queue));
        }
        return queues.checkAccess(queueName(queue), owner)
                .thenCompose(ignored -> exchanges.bind(binding(exchange, Kind.QUEUE, queue, key, args)));
    }

    public CompletionStage<Void> unbindQueue(
            String queue, String exchange, String key, Map<String, Object> args, String owner) {
        return queues.checkAccess(queueName(queue), owner)
                .thenCompose(ignored -> exchanges.unbind(binding(exchange, Kind.QUEUE, queue, key, args)));
    }

    /** Declares an exchange. If {@code absentError} is not null, fails with it instead of creating the exchange. */
    public CompletionStage<Void> declareExchange(ExchangeDefinition exchange, @Nullable RuntimeException absentError) {
        return exchanges.declare(exchange, absentError);
    }

    /** Handles a passive exchange.declare. */
    public CompletionStage<Void> declareExchangePassive(String exchange) {
        return exchanges.declarePassive(new ExchangeName(name, exchange));
    }

    public CompletionStage<Void> deleteExchange(String exchange, boolean ifUnused) {
        return exchanges.delete(new ExchangeName(name, exchange), ifUnused);
    }

    public CompletionStage<Void> bindExchange(String destination, String source, String key, Map<String, Object> args) {
        return exchanges.bind(binding(source, Kind.EXCHANGE, destination, key, args));
    }

    public CompletionStage<Void> unbindExchange(
            String destination, String source, String key, Map<String, Object> args) {
        return exchanges.unbind(binding(source, Kind.EXCHANGE, destination, key, args));
    }

    /** Deletes the exclusive queues of a closed connection. Never fails; retries while the cluster is unavailable. */
    public CompletionStage<Void> deleteExclusiveQueues(String owner) {
        return queues.deleteExclusiveQueues(owner);
    }

    private QueueName queueName(String queue) {
        return new QueueName(name, queue);
    }

    private BindingDefinition binding(
            String source, Kind kind, String destination, String key, Map<String, Object> args) {
        return new BindingDefinition(new ExchangeName(name, source), new Destination(kind, destination), key, args);
    }
}
