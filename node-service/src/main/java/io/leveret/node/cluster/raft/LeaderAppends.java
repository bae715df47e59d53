package io.leveret.node.cluster.raft;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppenderBase;

/**
 * Watches the threads by which the Raft leader sends its log, one for each follower. Ratis restarts one that has thrown,
 * but not one that was interrupted or stopped. Then the follower gets no metadata while this node leads.
 */
final class LeaderAppends {
    private LeaderAppends() {}

    /** Whether this node leads, and no longer sends the log to one of its followers. */
    static boolean haveEnded(RaftServer.Division division) {
        return division.getInfo().isLeaderReady()
                && RatisInternals.appenders(division).anyMatch(each -> !each.isRunning())
                // Otherwise they all have ended with the leadership.
                && division.getInfo().isLeaderReady();
    }

    /**
     * Repairs a fault of Ratis. When a connection breaks between an entry and its answer, the leader learns only with the next
     * entry that the follower has it. But a new leader takes no entry before its first one is committed, so it would wait for ever.
     * That entry is a list of voters. A change of voters would stay half done in the same way.
     */
    static void repeatVoters(RaftServer.Division division) {
        if (!division.getInfo().isLeader()) {
            return;
        }
        long last = division.getRaftLog().getNextIndex() - 1;
        if (last != division.getRaftConf().getLogEntryIndex()) {
            return;
        }
        RatisInternals.appenders(division)
                .filter(each -> each instanceof LogAppenderBase sending && !sending.hasPendingDataRequests())
                .filter(each -> each.getFollower().getMatchIndex() < last
                        && division.getRaftLog().getLastCommittedIndex() < last)
                .forEach(each -> {
                    each.getFollower().computeNextIndex(next -> Math.min(next, last));
                    each.notifyLogAppender();
                });
    }

    /** Whether this node sends the log to one that is no voter yet. Only a new entry shows that such a node has all others. */
    static boolean hasLearner(RaftServer.Division division) {
        return RatisInternals.appenders(division)
                .anyMatch(each -> division.getRaftConf().getPeer(each.getFollowerId()) == null);
    }
}
