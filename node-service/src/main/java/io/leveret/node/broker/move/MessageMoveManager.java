package io.leveret.node.broker.move;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.view.MessageOutcome;
import io.leveret.model.view.MoveView;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks this node's running and recently finished message moves, in memory only. May be called from any thread except
 * an event loop. Holds at most {@link #MAX_TRACKED_MOVES} moves, and runs at most {@link #MAX_RUNNING_MOVES}.
 */
public final class MessageMoveManager {
    public static final int MAX_RUNNING_MOVES = 8;
    private static final int MAX_TRACKED_MOVES = 100;

    private final NodeName node;
    private final Definitions definitions;
    private final NodeClock clock;
    private final VirtualHosts vhosts;
    private final MessagePool pool;
    private final Executor worker;
    private final BiConsumer<QueueName, MoveView> onEnded;
    private final List<MessageMove> moves = new ArrayList<>();

    /**
     * @param worker applies filters; each running move has at most one task there
     * @param onEnded receives the source and final state of each move; must not block
     */
    public MessageMoveManager(
            NodeName node,
            Definitions definitions,
            NodeClock clock,
            VirtualHosts vhosts,
            MessagePool pool,
            Executor worker,
            BiConsumer<QueueName, MoveView> onEnded) {
        this.onEnded = onEnded;
        this.worker = worker;
        this.pool = pool;
        this.node = node;
        this.definitions = definitions;
        this.clock = clock;
        this.vhosts = vhosts;
    }

    /**
     * Starts a move. The caller must have validated the request and the user's permissions.
     *
     * @param loop preferably the event loop of the source queue's leader, because messages are fetched one at a time
     * @param permissionCheck called before each batch; returns the reason to stop the move, or null to continue
     * @throws BrokerException if the queue already has a running move, or this node has too many
     */
    public synchronized MoveView start(
            VirtualHost vhost,
            MoveSubject subject,
            MoveRequest request,
            SerialExecutor loop,
            Supplier<@Nullable String> permissionCheck) {
        QueueName source = subject.queue().name();
        List<MessageMove> running =
                moves.stream().filter(move -> !move.view().hasEnded()).toList();
        if (running.stream().anyMatch(move -> move.hasSource(source))) {
            throw resourceLocked("messages of queue " + source + " are already being moved");
        }
        if (running.size() == MAX_RUNNING_MOVES) {
            throw resourceLocked("node " + node + " is at its limit of " + MAX_RUNNING_MOVES + " concurrent moves");
        }
        if (moves.size() == MAX_TRACKED_MOVES) {
            moves.stream().filter(move -> move.view().hasEnded()).findFirst().ifPresent(moves::remove);
        }
        MessageMove move = new MessageMove(
                subject,
                new DestinationResolver(vhost, source, request, definitions, clock),
                vhosts.newMovePublisher(
                        loop,
                        request.action().equals(MoveRequest.DELETE) ? MessageOutcome.DELETED : MessageOutcome.MOVED),
                new MoveContext(loop, worker, pool.share(MessagePool.Use.JOBS), clock),
                new MoveCounters(vhost.generateName("move"), node.value(), request, clock.currentTimeMillis(), subject),
                permissionCheck);
        moves.add(move);
        move.start().thenAccept(result -> onEnded.accept(source, result));
        return move.view();
    }

    private static BrokerException resourceLocked(String reason) {
        return new BrokerException(
                BrokerException.Kind.RESOURCE_LOCKED, reason + ". Wait for a move to finish, or cancel it");
    }

    /** Returns the moves from a queue, oldest first. */
    public synchronized List<MoveView> movesFrom(QueueName queue) {
        return moves.stream()
                .filter(move -> move.hasSource(queue))
                .map(MessageMove::view)
                .toList();
    }

    /** Requests cancellation of the queue's running move, if any. */
    public synchronized void cancel(QueueName queue) {
        moves.stream().filter(move -> move.hasSource(queue)).forEach(MessageMove::cancel);
    }
}
