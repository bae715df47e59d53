package io.leveret.node.simulation;

import io.leveret.node.broker.message.PublishId;
import io.leveret.node.cluster.replication.core.ChannelKey;
import io.leveret.node.cluster.replication.core.OriginMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Lets leaders shed some publishes, as if these had waited for admission beyond their deadline. The origin may still be
 * waiting, and may resend such a publish to the next leader if the nack is lost. Checks I23.
 */
final class SimulatedOverload {
    private final Random random;
    private final List<Runnable> finalChecks = new ArrayList<>();

    SimulatedOverload(Random random) {
        this.random = random;
    }

    /** Returns false if the message is to be handled as usual. */
    boolean maybeShed(SimulatedReplica leader, OriginMessage.ToLeader message) {
        if (!(message instanceof OriginMessage.Publish publish) || random.nextInt(6) != 0) {
            return false;
        }
        SimulatedCluster cluster = leader.node.cluster;
        ChannelKey channel = publish.channel();
        PublishId id = new PublishId(channel.node(), channel.boot(), channel.channel(), publish.number());
        cluster.trace(() -> "node " + leader.node.number + " sheds " + id);
        cluster.coverage.shed++;
        long countBefore = leader.state.queue().live().count();
        leader.served.shed(publish);
        if (leader.state.queue().live().count() > countBefore) {
            throw new Violation("I23 " + id + " is shed, and stored");
        }
        finalChecks.add(() -> cluster.ledger(leader.stream.incarnation()).checkShed(id));
        return true;
    }

    void check() {
        finalChecks.forEach(Runnable::run);
    }
}
