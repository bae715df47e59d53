package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.replication.core.MetadataProposals;
import io.leveret.node.cluster.replication.core.MirrorSession;

/** Converts a queue leader's proposals into metadata commands. Proposals about unknown nodes are dropped. */
final class LeaderProposals implements MetadataProposals {
    private final long incarnation;
    private final ReplicaContext context;

    LeaderProposals(long incarnation, ReplicaContext context) {
        this.incarnation = incarnation;
        this.context = context;
    }

    @Override
    public void proposeOpen(long epoch) {
        context.proposals.open(incarnation, epoch);
    }

    @Override
    public void proposeJoin(MirrorSession session, long epoch, long version) {
        NodeName node = context.nodeNumbers().name(session.node());
        if (node != null) {
            context.proposals.join(new ClusterCommand.Join.Step(
                    incarnation,
                    node,
                    epoch,
                    version,
                    session.id().boot(),
                    session.id().generation()));
        }
    }

    @Override
    public void proposeShrink(int node, long epoch) {
        NodeName name = context.nodeNumbers().name(node);
        if (name != null) {
            context.proposals.shrink(incarnation, name, epoch);
        }
    }

    @Override
    public void proposeMove(int node, long epoch, long version) {
        NodeName name = context.nodeNumbers().name(node);
        if (name != null) {
            context.proposals.move(incarnation, name, epoch, version);
        }
    }

    @Override
    public void proposeMergeDone(int node, long epoch, long version) {
        NodeName name = context.nodeNumbers().name(node);
        if (name != null) {
            context.proposals.mergeDone(incarnation, name, epoch, version);
        }
    }
}
