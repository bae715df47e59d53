package io.leveret.node.cluster.raft;

import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.leader.LogAppenderBase;

/**
 * Notices a fault of Ratis 3.2.2. The Raft leader has a thread for each follower, which sends it the log. The thread can fail
 * when the follower has just restarted, and Ratis does not start another one. So the follower gets no metadata while this
 * node leads. Ratis has no call that tells it, so this class asks private methods.
 */
final class LeaderAppends {
    private LeaderAppends() {}

    /** Whether this node leads, and no longer sends the log to one of its followers. */
    static boolean haveEnded(RaftServer.Division division) {
        return division.getInfo().isLeaderReady()
                && appenders(division).anyMatch(each -> !each.isRunning())
                // Otherwise they all have ended with the leadership.
                && division.getInfo().isLeaderReady();
    }

    /**
     * Repairs another fault. When a connection breaks between an entry and its answer, the leader learns only with the next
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
        appenders(division)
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
        return appenders(division).anyMatch(each -> division.getRaftConf().getPeer(each.getFollowerId()) == null);
    }

    /** What sends the log to each follower; empty if this node does not lead. */
    @SuppressWarnings("unchecked") // the methods have these types
    static Stream<LogAppender> appenders(RaftServer.Division division) {
        Optional<Object> leader =
                (Optional<Object>) RatisInternals.call(RatisInternals.call(division, "getRole"), "getLeaderState");
        return leader.stream().flatMap(each -> (Stream<LogAppender>) RatisInternals.call(each, "getLogAppenders"));
    }
}
