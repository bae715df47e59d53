package io.leveret.node.mqtt;

import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.clients.ClientLogin;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resumes a session's subscriptions, and handles SUBSCRIBE and UNSUBSCRIBE. Each method adds steps to the channel. Used on the connection's event loop. */
final class SubscriptionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionHandler.class);

    private final SessionContext session;
    private final SessionQueues queues;
    private final SubscriptionTable table;
    private final DeliveryManager deliveries;
    private final PacketOutput out;
    /** Whether the connection consumes the session's queue, indexed by its QoS. */
    private final boolean[] isConsumed = new boolean[2];

    private boolean hasLoggedRefusal;

    SubscriptionHandler(
            SessionContext session,
            SessionQueues queues,
            SubscriptionTable table,
            DeliveryManager deliveries,
            PacketOutput out) {
        this.session = session;
        this.queues = queues;
        this.table = table;
        this.deliveries = deliveries;
        this.out = out;
    }

    /** Checks that the user may replace or resume the client id's session, which another user may have created. */
    void checkSessionAccess(DefinitionsImage image) {
        queues.checkExisting(image);
        if (!session.options().isCleanStart()) {
            runForEach(queues.storedSubscriptions(image), queues::checkSubscribe);
        }
    }

    /** Consumes the stored queues, if there are any. */
    void resume(DefinitionsImage image) {
        List<Runnable> steps = new ArrayList<>();
        if (queues.isStored(image, 1)) {
            steps.add(() -> consume(1));
        } else if (!queues.isStored(image, 0)) {
            return;
        }
        steps.addAll(restore(queues.storedSubscriptions(image)));
        if (session.options().isPersistent()) {
            steps.add(() -> setExpiry(session.options().expirySeconds()));
        }
        if (queues.isStored(image, 0)) {
            steps.add(() -> consume(0));
        }
        session.runFirst(steps);
    }

    /** Adds stored subscriptions to the table, and returns the steps that join the shared ones. */
    private List<Runnable> restore(List<TopicSubscription> stored) {
        stored.forEach(table::put);
        List<TopicSubscription> shared = shared(stored);
        return shared.isEmpty()
                ? List.of()
                : List.of(() -> queues.restoreShared(shared), () -> runForEach(shared, deliveries::consumeShared));
    }

    private void consume(int qos) {
        isConsumed[qos] = true;
        if (session.options().isPersistent()) {
            session.ownership().lifetime().addQueue(qos);
        }
        deliveries.consumeOwn(qos);
    }

    /** Consumes a queue for the first time. If it was imported after CONNECT, its subscriptions are checked first. */
    private void checkAndConsume(int qos) {
        session.withDefinitions(image -> {
            List<TopicSubscription> imported = queues.storedSubscriptions(image).stream()
                    .filter(subscription ->
                            Math.min(1, subscription.qos()) == qos && table.get(subscription.key()) == null)
                    .toList();
            session.runFirst(List.of(
                    () -> runForEach(imported, queues::checkSubscribe),
                    () -> session.runFirst(restore(imported)),
                    () -> consume(qos)));
        });
    }

    /** Changes the expiry of the stored session, or deletes it for an expiry of 0. */
    void setExpiry(long seconds) {
        session.withDefinitions(image -> {
            List<TopicSubscription> stored = queues.storedSubscriptions(image);
            Runnable change = seconds == 0 ? () -> queues.deleteStored(image) : () -> queues.setExpiry(seconds);
            session.runFirst(List.of(change, () -> queues.updateSharedExpiry(shared(stored))));
        });
    }

    /** Handles a SUBSCRIBE or UNSUBSCRIBE, together with those that directly follow it. */
    void handle(Packet first, SubscribePacer pacer) {
        new PacketRun(first, pacer).awaitTurn(SubscriptionBatch.MAX_FILTERS);
    }

    /** Consecutive packets, which are handled in batches. The channel is charged for their memory until it is idle. */
    private final class PacketRun {
        private final SubscribePacer pacer;
        private final List<Packet> packets = new ArrayList<>();

        PacketRun(Packet first, SubscribePacer pacer) {
            this.pacer = pacer;
            packets.add(first);
        }

        void awaitTurn(int maxPackets) {
            SerialExecutor executor = session.connection().executor();
            // The detour through the executor lets the connection decode the rest of its read first.
            session.await(
                    pacer.requestTurn(executor).thenRunAsync(() -> {}, executor),
                    ignored -> runNext(() -> session.withDefinitions(image -> startBatch(maxPackets, image))));
        }

        private void startBatch(int maxPackets, DefinitionsImage image) {
            while (packets.size() < maxPackets) {
                Packet next = session.pollPacket(SubscriptionBatch::isBatchable);
                if (next == null) {
                    break;
                }
                packets.add(next);
            }
            // The first use of an imported queue adds its subscriptions, which the next packet must see.
            fill(
                    new SubscriptionBatch(session, table, queues, SubscriptionHandler.this::logRefusal),
                    packets.subList(0, Math.min(maxPackets, packets.size())),
                    granted -> isFirstUse(granted) && queues.isStored(image, Math.min(1, granted.qos())));
        }

        private void fill(SubscriptionBatch batch, List<Packet> candidates, Predicate<TopicSubscription> endsBatch) {
            CompletionStage<Void> check = batch.fill(candidates, endsBatch);
            if (check != null) {
                session.await(check, ignored -> runNext(() -> fill(batch, candidates, endsBatch)));
                return;
            }
            // Halving a refused batch isolates the packet at fault, whose error then follows the earlier acks.
            Runnable onRefused = batch.size() == 1 ? null : () -> awaitTurn(batch.size() / 2);
            apply(batch.changes(), () -> acknowledge(batch), onRefused);
        }

        private void acknowledge(SubscriptionBatch batch) {
            batch.acknowledge(out);
            deliveries.setPaused(false);
            packets.subList(0, batch.size()).clear();
            if (!packets.isEmpty()) {
                awaitTurn(SubscriptionBatch.MAX_FILTERS);
            }
        }
    }

    /** Applies the changes of a batch. If it grants a subscription, live messages stay paused afterwards. */
    private void apply(List<SubscriptionChange> changes, Runnable onApplied, @Nullable Runnable onRefused) {
        List<TopicSubscription> granted = select(changes, change -> !change.isRemoval());
        List<Integer> newQosLevels = granted.stream()
                .filter(this::isFirstUse)
                .map(subscription -> Math.min(1, subscription.qos()))
                .distinct()
                .toList();
        if (!granted.isEmpty()) {
            deliveries.setPaused(true);
        }
        RetainedSender.Batch retained = deliveries.retained().newBatch();
        select(changes, SubscriptionChange::isRetainedDue).forEach(retained::add);
        List<TopicSubscription> added = select(changes, change -> change.isFinal() && !change.isRemoval());
        List<TopicSubscription> removed = select(changes, change -> change.isFinal() && change.isRemoval());
        Runnable onCommitted = () -> session.runFirst(List.of(
                () -> runForEach(removed, this::remove),
                () -> added.forEach(table::put),
                () -> runForEach(newQosLevels, this::checkAndConsume),
                () -> runForEach(shared(added), deliveries::consumeShared),
                () -> queues.updateSharedExpiry(shared(select(changes, SubscriptionChange::isFinal))),
                retained::afterBinding,
                onApplied));
        session.runFirst(List.of(
                queues::deleteStale,
                () -> discardImported(newQosLevels),
                retained::beforeBinding,
                () -> session.withDefinitions(
                        image -> queues.plan(changes, image).commit(onCommitted, onRefused))));
    }

    /** Whether the subscription needs one of the session's queues that the connection does not consume yet. */
    private boolean isFirstUse(TopicSubscription subscription) {
        return queues.usesOwnQueue(subscription) && !isConsumed[Math.min(1, subscription.qos())];
    }

    /** Repeats a clean start's deletion, because a migration may have copied the old session again. */
    private void discardImported(List<Integer> qosLevels) {
        if (session.options().isCleanStart()) {
            session.withDefinitions(image -> queues.deleteStored(image, qosLevels));
        }
    }

    private void remove(TopicSubscription subscription) {
        deliveries.onUnsubscribed(subscription);
        table.remove(subscription.key());
    }

    private void logRefusal(String filter, MqttException error) {
        if (!hasLoggedRefusal) {
            hasLoggedRefusal = true;
            LOG.warn(
                    "MQTT connection {} was refused the filter '{}': {}; further ones are not logged",
                    session.connection().name(),
                    ClientLogin.sanitizeForLog(filter),
                    error.getMessage());
        }
    }

    private static List<TopicSubscription> select(
            List<SubscriptionChange> changes, Predicate<SubscriptionChange> condition) {
        return changes.stream()
                .filter(condition)
                .map(SubscriptionChange::subscription)
                .toList();
    }

    private static List<TopicSubscription> shared(List<TopicSubscription> subscriptions) {
        return subscriptions.stream().filter(TopicSubscription::isShared).toList();
    }

    private void runNext(Runnable step) {
        session.runFirst(List.of(step));
    }

    private <T> void runForEach(Collection<T> items, Consumer<T> step) {
        session.runFirst(
                items.stream().<Runnable>map(item -> () -> step.accept(item)).toList());
    }
}
