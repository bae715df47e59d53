package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** One node's view of the Raft roles. Learners are visible only to the Raft leader and to themselves. */
public record RaftRoles(@Nullable NodeName leader, List<NodeName> voters, List<NodeName> learners) {
    /** The roles as seen by a node whose store is closed or has no log yet. */
    public static final RaftRoles UNKNOWN = new RaftRoles(null, List.of(), List.of());

    /** Returns the current roles. May be called from any thread. */
    public static RaftRoles of(RatisMetadataStore store) {
        RaftServer.Division division = store.raft().division();
        if (division == null) {
            return UNKNOWN;
        }
        List<NodeName> voters = store.voters().stream().sorted().toList();
        List<NodeName> learners = voters.contains(store.localNode())
                ? RatisInternals.appenders(division)
                        .map(appender -> new NodeName(appender.getFollowerId().toString()))
                        .filter(node -> !voters.contains(node))
                        .toList()
                : List.of(store.localNode());
        return new RaftRoles(store.raftLeader(), voters, learners);
    }
}
