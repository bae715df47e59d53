package io.leveret.node.simulation;

import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.deadletter.DeadLetterRouter;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.InMemoryDefinitions;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueDemand;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.core.DeadLetterSink;
import io.leveret.node.broker.queue.core.QueueFixtures;
import io.leveret.node.broker.vhost.LocalReplies;
import io.leveret.node.broker.vhost.TestPublishing;
import io.leveret.node.broker.vhost.VhostServices;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.replication.core.Seams;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.Randomness;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;

/**
 * Two queues on the same nodes. The dead letters of one go to the other, at least once. Each queue has its own network,
 * disks and faults. A crash ends the process on a node, and so affects both queues. The metadata of both are one log.
 */
final class SimulatedDeadLetters {
    private static final int STEPS = 1_600;
    private static final int REST_STEPS = 60_000;
    private static final QueueName TARGET = new QueueName(SimulatedCluster.QUEUE.vhost(), "t");

    final SimulatedCluster source;
    final SimulatedCluster target;
    /** A deliberate fault: the source tells the target to forget a dead letter before its settle is safe. */
    final boolean isToldAtOnce;

    /** Whether the feature flag for pending dead letters is enabled. */
    final boolean isReplicated;

    private final InMemoryDefinitions definitions = new InMemoryDefinitions();
    /** The router of each process. */
    private final Map<ManualExecutor, DeadLetterRouter> routers = new IdentityHashMap<>();

    private final Random random;
    /** Counts down to the dead letter whose sender is isolated. Zero or less means that there is none. */
    private int sendsUntilIsolation;

    SimulatedDeadLetters(long seed, Seams seams, boolean isToldAtOnce, boolean isTraced) {
        this.isToldAtOnce = isToldAtOnce;
        isReplicated = seed % 4 != 0;
        random = new Random(seed);
        sendsUntilIsolation = seed % 3 == 0 ? (int) (1 + seed % 5) : 0;
        source = new SimulatedCluster(seed, seams, isTraced, SimulatedCluster.Role.SOURCE);
        target = new SimulatedCluster(seed + 1_000_000, seams, isTraced, SimulatedCluster.Role.TARGET);
        source.deadLetters = this;
        target.deadLetters = this;
        definitions.agree(new DefinitionChange.PutVhost(new VhostDefinition(TARGET.vhost(), "", List.of())));
        Map<String, Object> arguments = Map.of(
                "x-dead-letter-exchange",
                "",
                "x-dead-letter-routing-key",
                TARGET.value(),
                "x-dead-letter-strategy",
                "at-least-once");
        declare(SimulatedCluster.QUEUE, arguments);
        declare(TARGET, Map.of());
        for (int at = 0; at < Math.min(source.nodes.size(), target.nodes.size()); at++) {
            source.nodes.get(at).counterpart = target.nodes.get(at);
            target.nodes.get(at).counterpart = source.nodes.get(at);
        }
    }

    private void declare(QueueName name, Map<String, Object> arguments) {
        definitions.agree(
                new DefinitionChange.DeclareQueue(new QueueDefinition(name, true, false, false, arguments), null));
    }

    static QueueSettings sourceSettings(Random random) {
        Map<String, Object> limit = random.nextBoolean() ? Map.of("max-length", 3L) : Map.of();
        return QueueSettings.of(Map.of("x-dead-letter-exchange", "", "x-dead-letter-strategy", "at-least-once"), limit);
    }

    SimulatedCluster other(SimulatedCluster one) {
        return one == source ? target : source;
    }

    // ---- from the source to the target

    /** The sink for a leader of the source. The target has no dead-letter exchange, so its leaders get an empty one. */
    DeadLetterSink sink(SimulatedReplica leader, long epoch) {
        SimulatedNode node = leader.node;
        if (node.cluster == target) {
            return QueueFixtures.NO_DEAD_LETTERS;
        }
        DeadLetterRouter router = routers.computeIfAbsent(node.executor, fresh -> router(node));
        return router.createSink(
                SimulatedCluster.QUEUE, new DeadLetterSource(leader.stream.incarnation(), epoch), node.executor);
    }

    private DeadLetterRouter router(SimulatedNode node) {
        Target handle = new Target(node);
        VirtualHosts vhosts = new VirtualHosts(new VhostServices(
                definitions,
                name -> name.equals(TARGET) && node.counterpart.client().knowsQueue() ? handle : null,
                node.executor,
                NO_CHANCE,
                TestPublishing.with(new LocalReplies(NO_CHANCE, () -> 1))));
        return new DeadLetterRouter(vhosts, definitions, node.executor);
    }

    /**
     * Replaces a leader of the source without telling it, and delays the dead letter that it is sending. That may then
     * arrive after the next leader has sent and settled it, which random faults hardly ever cause.
     */
    private void maybeIsolate(SimulatedNode sender) {
        if (--sendsUntilIsolation != 0) {
            return;
        }
        source.trace(() -> "ISOLATE " + sender.number);
        sender.isCutOff = true;
        for (SimulatedNode other : target.nodes) {
            if (other != sender.counterpart) {
                target.network.block(sender.index(), other.index());
            }
        }
        source.metadata.command(new ClusterCommand.NodeDown(sender.name, sender.boot));
    }

    /** The answer reaches the event loop of the source later. */
    void answered(SimulatedNode there, Publisher deadLetters, long number, PublishOutcome outcome) {
        SimulatedNode here = there.counterpart;
        if (here.replica != null) {
            here.later(here.replica, () -> deadLetters.onPublishResult(number, outcome));
        }
    }

    // ---- the run

    Coverage run() {
        build();
        for (int step = 0; step < STEPS; step++) {
            (random.nextBoolean() ? source : target).faultyStep();
            letTimePass();
        }
        sendsUntilIsolation = 0;
        source.beginRest();
        target.beginRest();
        long lowestBacklog = Long.MAX_VALUE;
        // A target that has refused a dead letter gets one at a time, so the limit counts from the last progress.
        for (int step = 0, lastProgress = 0; step - lastProgress < REST_STEPS; step++) {
            long backlog = sourceBacklog();
            if (backlog < lowestBacklog) {
                lowestBacklog = backlog;
                lastProgress = step;
            }
            (random.nextBoolean() ? source : target).step();
            letTimePass();
            if (step % 50 == 0) {
                source.repair(step);
                target.repair(step);
                if (source.isAtRest() && target.isAtRest() && isEmpty()) {
                    source.checks.atRest();
                    target.checks.atRest();
                    checkDeadLetters();
                    return source.coverage();
                }
            }
        }
        throw source.isAtRest() ? target.noRest() : source.noRest();
    }

    private long sourceBacklog() {
        return source.nodes.stream()
                .map(node -> node.replica)
                .filter(replica -> replica != null && replica.leader != null)
                .mapToLong(replica -> replica.state.queue().live().count())
                .max()
                .orElse(Long.MAX_VALUE);
    }

    private void build() {
        source.build();
        target.build();
    }

    private void letTimePass() {
        SimulatedNode node = source.nodes.get(random.nextInt(source.nodes.size()));
        if (node.isAlive) {
            node.executor.advanceMillis(random.nextInt(60));
            node.inBatch(() -> {});
        }
    }

    private boolean isEmpty() {
        SimulatedReplica leader = source.leadingReplica();
        long[] waiting = new long[1];
        leader.node.inBatch(() -> waiting[0] = leader.queue.statistics().pendingDeadLetters());
        return waiting[0] == 0 && source.isAtRest();
    }

    /** Every dead letter that has left the source must be in the target exactly once. */
    private void checkDeadLetters() {
        SimulatedReplica from = source.leadingReplica();
        SimulatedReplica to = target.leadingReplica();
        Ledger sent = source.ledger(from.stream.incarnation());
        Ledger got = target.ledger(to.stream.incarnation());
        List<MessageId> deadLetters = sent.deadLetters(from.state);
        source.coverage.deadLetters += deadLetters.size();
        if (sent.isLossless() && got.isLossless()) {
            source.coverage.deadLettersChecked += deadLetters.size();
            for (MessageId each : deadLetters) {
                got.checkDeadLetter(PublishId.ofDeadLetter(from.stream.incarnation(), each), to.state);
            }
        }
        source.coverage.deadLettersKnown += Seams.deadLettersKnown(to.state, from.stream.incarnation());
    }

    private static final Randomness NO_CHANCE = new Randomness() {
        @Override
        public void fill(byte[] bytes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long nextLong() {
            throw new UnsupportedOperationException();
        }
    };

    /** The target queue as a leader of the source sees it. */
    private final class Target implements QueueHandle {
        private final SimulatedNode here;

        Target(SimulatedNode here) {
            this.here = here;
        }

        private void there(java.util.function.Consumer<SimulatedClient> act) {
            SimulatedNode there = here.counterpart;
            if (there.isAlive) {
                there.inBatch(() -> act.accept(there.client()));
            }
        }

        @Override
        public boolean isDeleted() {
            return false;
        }

        @Override
        public QueueName name() {
            return TARGET;
        }

        @Override
        public void publish(Publisher publisher, long number, Message message) {
            maybeIsolate(here);
            there(client -> client.publishDeadLetter(publisher, number, message, false));
        }

        @Override
        public void publishRedelivered(Publisher publisher, long number, Message message) {
            there(client -> client.publishDeadLetter(publisher, number, message, true));
        }

        @Override
        public void onDeadLettersSettled(Publisher publisher, MessageId floor, IdRangeSet deadLetters) {
            there(client -> client.deadLettersSettled(publisher, floor, deadLetters));
        }

        @Override
        public void onPublisherClosed(Publisher publisher) {
            there(client -> client.deadLettersClosed(publisher));
        }

        @Override
        public void settle(Publisher publisher, long number, IdRangeSet ids) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Subscription> subscribe(Subscriber subscriber, SubscriptionOptions options) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Long> get(Subscription passive) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<QueueDemand> demand(Runnable whenConsumersLeave) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<QueueCounts> counts() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Long> purge() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<QueueStatistics> statistics() {
            throw new UnsupportedOperationException();
        }
    }
}
