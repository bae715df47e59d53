package io.leveret.node.conservation;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.control.MessageFilter;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.node.broker.browse.QueueReader;
import io.leveret.node.broker.browse.QueueReader.Range;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.QueuePause;
import io.leveret.node.broker.move.MessageTaker;
import io.leveret.node.broker.move.MoveSubject;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.broker.vhost.QueueDeclaration;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.replication.LeaderReader;
import io.leveret.node.cluster.replication.LeaderTaker;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.conservation.History.Period;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Changes a cluster while it is under load, and records in the history what each change permits. */
final class Operator {
    static final String DELAYED_EXCHANGE = "delayed";
    static final QueueName DELAY_QUEUE = DelayQueue.nameFor(new ExchangeName(Cluster.VHOST, DELAYED_EXCHANGE));

    private final Cluster cluster;
    private final Scheduler scheduler;
    private final History history;
    private final Dice dice;
    /** When each unavailable plain queue lost its node. It cannot have accepted a message since. */
    private final Map<QueueSpec, Long> downSince = new HashMap<>();

    private @Nullable Period interruption;
    private int moveCount;

    Operator(Cluster cluster, History history, Dice dice) {
        this.cluster = cluster;
        this.scheduler = cluster.scheduler;
        this.history = history;
        this.dice = dice;
    }

    private VirtualHost anyVhost() {
        return dice.pick(cluster.runningNodes()).vhost;
    }

    /** @param keepsUnacked decides {@code ha-keep-unacked} for each mirrored queue */
    void declareTopology(BooleanSupplier keepsUnacked) {
        declareExchange(DELAYED_EXCHANGE, "x-delayed-message", Map.of("x-delayed-type", "direct"));
        for (QueueSpec queue : history.queues) {
            if (queue.targets().size() > 1) {
                declareExchange(queue.name(), "fanout", Map.of());
            }
            Map<String, Object> policy = new TreeMap<>();
            if (queue.kind() == QueueSpec.Kind.MIRRORED) {
                policy.putAll(Map.of(
                        "ha-mode", "all", "ha-sync-mode", "automatic", "ha-keep-unacked", keepsUnacked.getAsBoolean()));
            }
            if (!queue.reasons().isEmpty()) {
                policy.put("dead-letter-reasons", queue.reasons());
            }
            if (!policy.isEmpty()) {
                cluster.define(new DefinitionChange.PutPolicy(
                        new PolicyDefinition(Cluster.VHOST, queue.name(), queue.name(), ApplyTo.QUEUES, 0, policy)));
            }
        }
        declareMissingQueues();
        awaitInSync();
    }

    private void declareExchange(String name, String type, Map<String, Object> arguments) {
        scheduler.await(anyVhost()
                .declareExchange(
                        new ExchangeDefinition(
                                new ExchangeName(Cluster.VHOST, name), type, true, false, false, arguments),
                        null));
    }

    void declareMissingQueues() {
        history.queues.stream()
                .filter(queue -> cluster.placement(queue) == null)
                .forEach(this::declare);
    }

    private void declare(QueueSpec queue) {
        VirtualHost vhost = anyVhost();
        scheduler.await(vhost.catchUp());
        scheduler.await(vhost.declareQueue(
                new QueueDeclaration(queue.name(), false, true, false, false, queue.arguments()), Cluster.NO_OWNER));
        history.log("declared " + queue + " on " + cluster.leader(queue));
        Stream<String> fanouts = history.queues.stream()
                .filter(source ->
                        source.targets().size() > 1 && source.targets().contains(queue.index()))
                .map(QueueSpec::name);
        Stream.concat(Stream.of(DELAYED_EXCHANGE), fanouts)
                .forEach(exchange -> scheduler.await(
                        vhost.bindQueue(queue.name(), exchange, queue.name(), Map.of(), Cluster.NO_OWNER)));
        end(history.of(queue).absences);
    }

    private void end(List<Period> periods) {
        periods.forEach(period -> period.end = Math.min(period.end, history.now() + History.PROPAGATION_MILLIS));
    }

    private void awaitInSync() {
        List<QueueName> plain = history.queues.stream()
                .filter(queue -> queue.kind() == QueueSpec.Kind.PLAIN)
                .map(QueueSpec::qualifiedName)
                .toList();
        scheduler.await(
                () -> cluster.metadata.image().placements().values().stream()
                        .allMatch(placement -> plain.contains(placement.queue())
                                || placement.inSync().size() == cluster.nodes.size()),
                () -> "mirrors are not in sync: " + cluster.metadata.image().placements());
    }

    /** Restarts the stopped nodes, and waits until all mirrors are in sync. */
    void repair() {
        restartNodes();
        awaitInSync();
    }

    /** Stops a node once all mirrors are in sync, so that only the transient messages of plain queues may be lost. */
    void stop(Node node) {
        repair();
        stop(node, dice.oneIn(3));
    }

    /** Kills a node immediately. Each replicated queue must have another replica in sync. */
    void kill(Node node) {
        stop(node, false);
    }

    private void stop(Node node, boolean isGraceful) {
        history.log((isGraceful ? "stop " : "kill ") + node);
        history.outages.add(new Period(history.now()));
        Period failover = beginFailover();
        List<QueueSpec> led = history.queues.stream()
                .filter(queue -> cluster.leader(queue) == node)
                .toList();
        if (isGraceful) {
            scheduler.await(node.replicas.stop(TimeUnit.SECONDS.toNanos(10), () -> {}));
        }
        cluster.kill(node);
        failover.end = history.now();
        for (QueueSpec queue : led) {
            history.interruptCredit(queue);
            if (queue.kind() == QueueSpec.Kind.PLAIN) {
                downSince.put(queue, history.now());
                permitTransientLoss(queue);
            }
        }
        scheduler.advance(dice.pick(10, 100));
    }

    /** A failover also loses what an interrupted link has held back. */
    private Period beginFailover() {
        boolean isInterrupted = interruption != null && interruption.end > history.now();
        Period failover = new Period(isInterrupted ? interruption.start : history.now());
        history.failovers.add(failover);
        return failover;
    }

    /** Freezes a node, without a failover, and returns when it has caught up. */
    void freeze(Node node) {
        int millis = dice.pick(300, 3000, 25_000);
        history.log("freeze " + node + " for " + millis + " ms");
        history.queues.forEach(history::interruptCredit);
        Period outage = new Period(history.now());
        history.outages.add(outage);
        node.freeze(millis);
        scheduler.advance(millis + History.PROPAGATION_MILLIS);
        outage.end = history.now();
    }

    /** Interrupts the link between two nodes, which both keep running. Returns immediately. */
    Period interruptLink(Node first, Node second, int millis) {
        history.log("interrupt the link between " + first + " and " + second + " for " + millis + " ms");
        history.queues.forEach(history::interruptCredit);
        Period outage = new Period(history.now());
        outage.end = history.now() + millis + History.PROPAGATION_MILLIS;
        history.outages.add(outage);
        interruption = outage;
        first.interruptLink(second, millis);
        return outage;
    }

    /** Replaces a running node as the leader of its replicated queues, as the Raft leader does with a silent one. */
    void takeOver(Node node) {
        history.log("take over the queues of " + node);
        history.queues.forEach(history::interruptCredit);
        beginFailover().end = history.now() + History.PROPAGATION_MILLIS;
        cluster.metadata.apply(new ClusterCommand.TakeOver(node.name, node.boot));
    }

    /** Cuts the power of all nodes, and restarts them. */
    void cutPower() {
        history.log("kill all nodes");
        beginFailover().end = history.now();
        history.outages.add(new Period(history.now()));
        cluster.runningNodes().forEach(cluster::kill);
        history.queues.stream()
                .filter(queue -> queue.kind() != QueueSpec.Kind.QUORUM)
                .forEach(this::permitTransientLoss);
        repair();
    }

    private void permitTransientLoss(QueueSpec queue) {
        history.of(queue).discards.add(publishedUntil(history.now()).and(message -> !message.options.isPersistent()));
    }

    void restartNodes() {
        if (cluster.runningNodes().size() < cluster.nodes.size()) {
            history.log("restart the stopped nodes");
            downSince.clear();
            cluster.startStoppedNodes();
            end(history.outages);
        }
    }

    void moveLeader(QueueSpec queue) {
        Node target = dice.pick(cluster.runningNodes());
        history.log("move the leaders of " + queue + " and the delay queue to " + target);
        history.interruptCredit(queue);
        scheduler.await(target.placement.moveLeaders(List.of(queue.qualifiedName(), DELAY_QUEUE), target.name));
    }

    void pause(QueueSpec queue) {
        history.log("pause " + queue);
        history.interruptCredit(queue);
        cluster.define(new DefinitionChange.PauseQueue(
                queue.qualifiedName(), new QueuePause(scheduler.currentTimeMillis(), QueuePause.INDEFINITE)));
    }

    void resume(QueueSpec queue) {
        cluster.define(new DefinitionChange.ResumeQueue(queue.qualifiedName(), null));
    }

    void purge(QueueSpec queue) {
        if (cluster.leader(queue) != null) {
            history.log("purge " + queue);
            succeeds(anyVhost().purge(queue.name(), Cluster.NO_OWNER));
            history.of(queue).discards.add(publishedUntil(history.now()));
        }
    }

    /** Deletes a queue. As in RabbitMQ, unacked messages do not count for {@code ifEmpty}. */
    void delete(QueueSpec queue, boolean ifEmpty, boolean mayHaveUnacked) {
        history.log("delete " + queue + (ifEmpty ? " if it is empty" : ""));
        Period absence = new Period(history.now());
        if (cluster.placement(queue) == null
                || !succeeds(anyVhost().deleteQueue(queue.name(), false, ifEmpty, Cluster.NO_OWNER))) {
            return;
        }
        cluster.runningNodes().forEach(node -> scheduler.await(node.vhost.catchUp()));
        history.log("deleted " + queue);
        history.interruptCredit(queue);
        history.of(queue).absences.add(absence);
        long lastAccepted = Objects.requireNonNullElse(downSince.remove(queue), history.now());
        if (!ifEmpty) {
            // A client's pending publishes are confirmed and dropped, even if the queue was down.
            history.of(queue)
                    .discards
                    .add(publishedUntil(history.now())
                            .and(message -> message.queue.equals(queue) && !message.isDelayed()));
        }
        if (!ifEmpty || mayHaveUnacked || !history.of(queue).moves.isEmpty()) {
            history.of(queue).discards.add(publishedUntil(lastAccepted));
        }
    }

    /** Starts a move, as the control API does. It may take only the messages that were published before. */
    void startMove(QueueSpec source, QueueSpec destination, String action) {
        Node node = cluster.leader(source);
        boolean hasDestination = action.equals(MoveRequest.MOVE) || action.equals(MoveRequest.DEAD_LETTER);
        if (node == null || isMoving(node, source) || (hasDestination && destination.equals(source))) {
            return;
        }
        MessageFilter filter = dice.oneIn(3)
                ? new MessageFilter(
                        null, null, Publication.MARK_HEADER, null, null, null, null, dice.oneIn(2) ? "unacked" : null)
                : null;
        MoveRequest request = new MoveRequest(
                action,
                hasDestination ? destination.name() : null,
                10_000,
                null,
                filter,
                dice.oneIn(2) ? 200 : null,
                false);
        CompletionStage<MoveSubject> subject = node.vhost
                .openQueue(source.name(), Cluster.NO_OWNER)
                .thenCompose(handle -> select(source, handle, request));
        if (!succeeds(subject)) {
            return;
        }
        history.log("move from " + source + ": " + request);
        history.interruptCredit(source);
        history.of(source).firstMoveAt = Math.min(history.of(source).firstMoveAt, history.now());
        node.moves.start(node.vhost, scheduler.await(subject), request, dice.pick(node.loops), () -> null);
        Predicate<Publication> selection =
                publishedUntil(history.now()).and(message -> filter == null || message.isMarked());
        if (action.equals(MoveRequest.DELETE)) {
            history.of(source).discards.add(selection);
        } else {
            // After an earlier move, x-death may name any queue.
            List<QueueSpec> origins = history.queues.stream()
                    .filter(queue -> moveCount > 0 || queue.targets().contains(source.index()))
                    .toList();
            history.of(source).moves.add(new History.Move(selection, hasDestination ? List.of(destination) : origins));
            moveCount++;
        }
    }

    private CompletionStage<MoveSubject> select(QueueSpec queue, QueueHandle handle, MoveRequest request) {
        QueueReader reader = reader(queue);
        MessageTaker taker =
                new LeaderTaker(leaderReplica(queue), cluster.placement(queue).epoch());
        return handle.counts()
                .thenCompose(counts -> reader.list(Range.ALL, 0)
                        .thenApply(start -> request.isSelective()
                                ? MoveSubject.of(
                                        handle,
                                        start.total(),
                                        new MoveSubject.Selection(reader, taker, Range.ALL.after(start)))
                                : MoveSubject.of(
                                        handle,
                                        counts.ready(),
                                        new MoveSubject.Backlog(start.until(), queue.hasPriorities()))));
    }

    /** Records which messages the queue holds now, as the message browser shows them. */
    void browse(QueueSpec queue) {
        Set<Integer> ids = history.of(queue).browsedIds;
        ids.clear();
        QueueReader reader = reader(queue);
        Range range = Range.ALL;
        QueueReader.Slice slice;
        do {
            slice = scheduler.await(reader.list(range, QueueReader.MAX_SLICE_MESSAGES));
            scheduler
                    .await(reader.read(slice.entries()))
                    .messages()
                    .values()
                    .forEach(message -> ids.add(Publication.idOf(message)));
            range = range.after(slice);
        } while (!slice.isLast());
    }

    private QueueReader reader(QueueSpec queue) {
        return new LeaderReader(leaderReplica(queue), cluster.placement(queue).epoch());
    }

    private LocalReplica leaderReplica(QueueSpec queue) {
        return cluster.leader(queue).replicas.replica(cluster.placement(queue).incarnation());
    }

    private static boolean isMoving(Node node, QueueSpec queue) {
        return node.moves.movesFrom(queue.qualifiedName()).stream().anyMatch(move -> !move.hasEnded());
    }

    private static Predicate<Publication> publishedUntil(long time) {
        return message -> message.publishedAt <= time;
    }

    /** Waits for a request, and returns false if the broker refuses it. */
    private boolean succeeds(CompletionStage<?> request) {
        try {
            scheduler.await(request);
            return true;
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof BrokerException || e.getCause() instanceof QueueUnavailableException)) {
                throw e;
            }
            history.log("refused: " + e.getCause().getMessage());
            return false;
        }
    }
}
