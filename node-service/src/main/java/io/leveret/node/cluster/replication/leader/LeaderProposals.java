package io.leveret.node.cluster.replication.leader;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.replication.context.ReplicaContext;
import io.leveret.node.cluster.replication.core.MetadataProposals;
import io.leveret.node.cluster.replication.core.MirrorSession;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import io.leveret.node.runtime.SerialExecutor;
import java.util.function.Consumer;

/**
 * Converts a queue leader's proposals into metadata commands. Proposals about unknown nodes are dropped. Owned by the
 * queue's executor.
 */
public final class LeaderProposals implements MetadataProposals {
    private final long incarnation;
    private final SerialExecutor executor;
    private final ReplicaContext context;

    public LeaderProposals(long incarnation, SerialExecutor executor, ReplicaContext context) {
        this.incarnation = incarnation;
        this.executor = executor;
        this.context = context;
    }

    @Override
    public void proposeOpen(long epoch) {
        context.proposals.handOver(executor, () -> context.proposals.open(incarnation, epoch));
    }

    @Override
    public void proposeJoin(MirrorSession session, long epoch, long version) {
        ReplicaMessage.SessionId id = session.id();
        propose(
                session.node(),
                name -> context.proposals.join(
                        new ClusterCommand.Join.Step(incarnation, name, epoch, version, id.boot(), id.generation())));
    }

    @Override
    public void proposeShrink(int node, long epoch) {
        propose(node, name -> context.proposals.shrink(incarnation, name, epoch));
    }

    @Override
    public void proposeRelease(long epoch, long version, boolean isConfirming) {
        ClusterCommand.Release.Step step = new ClusterCommand.Release.Step(incarnation, epoch, version, isConfirming);
        context.proposals.handOver(executor, () -> context.proposals.release(step));
    }

    @Override
    public void proposeMove(int node, long epoch, long version) {
        propose(node, name -> context.proposals.move(incarnation, name, epoch, version));
    }

    @Override
    public void proposeMergeDone(int node, long epoch, long version) {
        propose(node, name -> context.proposals.mergeDone(incarnation, name, epoch, version));
    }

    private void propose(int node, Consumer<NodeName> proposal) {
        NodeName name = context.nodeNumbers().name(node);
        if (name != null) {
            context.proposals.handOver(executor, () -> proposal.accept(name));
        }
    }
}
