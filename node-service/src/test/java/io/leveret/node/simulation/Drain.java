package io.leveret.node.simulation;

import io.leveret.node.broker.message.MessageId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The end of a run: all is healed and quiet, and one consumer takes everything that is left. Nobody else consumes. It
 * is a consumer of before, if there is one, with all that the faults did to its subscription. The {@link Ledger} looks at
 * each delivery: no committed ack may be forgotten, and a second delivery must be marked.
 */
final class Drain {
    private final SimulatedCluster cluster;
    private final SimulatedNode consumer;
    private final Set<MessageId> waiting;
    private final Set<MessageId> taken = new HashSet<>();

    Drain(SimulatedCluster cluster, SimulatedReplica leader) {
        this.cluster = cluster;
        List<SimulatedNode> alive =
                cluster.nodes.stream().filter(each -> each.isAlive).toList();
        List<SimulatedNode> subscribed =
                alive.stream().filter(each -> each.client().isSubscribed()).toList();
        List<SimulatedNode> candidates = subscribed.isEmpty() ? alive : subscribed;
        consumer = candidates.get(cluster.drainRandom.nextInt(candidates.size()));
        waiting = new HashSet<>();
        leader.state.queue().live().forEach(entry -> waiting.add(entry.id()));
        for (SimulatedNode each : alive) {
            if (each != consumer) {
                each.inBatch(() -> each.client().unsubscribe());
            }
        }
        cluster.trace(() -> "DRAIN by " + consumer.number + " " + waiting);
    }

    /** It is the node's turn to consume. */
    void consume(SimulatedNode node) {
        if (node == consumer) {
            node.inBatch(() -> node.client().drain(this));
        }
    }

    /** The consumer has got a message. */
    void took(MessageId id) {
        if (!taken.add(id)) {
            throw new Violation("I5 " + id + " came again, though its ack had reached the leader");
        }
    }

    Set<MessageId> taken() {
        return taken;
    }

    boolean isDone(SimulatedReplica leader) {
        return leader.state.queue().live().count() == 0;
    }

    Violation stuck(SimulatedReplica leader) {
        return new Violation("I10 in the queue, and no consumer gets it: "
                + leader.state.queue().live().ids() + " of " + waiting.size() + " messages, for node "
                + consumer.number);
    }
}
