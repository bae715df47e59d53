package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Who does what in the Raft group, as far as one node knows.
 *
 * @param learners get the log, and do not vote yet. Only the Raft leader and they themselves know it.
 */
public record RaftRoles(@Nullable NodeName leader, List<NodeName> voters, List<NodeName> learners) {
    /** What a node knows whose store is closed, or has no log yet. */
    public static final RaftRoles UNKNOWN = new RaftRoles(null, List.of(), List.of());

    /** The roles now. Any thread. */
    public static RaftRoles of(RatisMetadataStore store) {
        RaftServer.Division division = store.raft().division();
        if (division == null) {
            return UNKNOWN;
        }
        List<NodeName> voters = store.voters().stream().sorted().toList();
        List<NodeName> learners = voters.contains(store.localNode())
                ? RatisInternals.appenders(division)
                        .map(each -> new NodeName(each.getFollowerId().toString()))
                        .filter(node -> !voters.contains(node))
                        .toList()
                : List.of(store.localNode());
        return new RaftRoles(store.raftLeader(), voters, learners);
    }
}
