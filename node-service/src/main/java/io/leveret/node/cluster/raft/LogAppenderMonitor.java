package io.leveret.node.cluster.raft;

import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.leader.LogAppenderBase;

/**
 * Watches the threads by which the Raft leader sends its log, one for each follower. Ratis does not restart one that was
 * interrupted or stopped, and the follower then gets no metadata while this node leads. It replaces one that has thrown, but
 * takes the follower for a node that is joining: its answers no longer count for a commit, and a failed join cuts it off.
 */
final class LogAppenderMonitor {
    private LogAppenderMonitor() {}

    /** Whether this node leads, and one of the voters lacks a sender that works. */
    static boolean hasBrokenAppender(RaftServer.Division division) {
        if (!division.getInfo().isLeader() || !lacksAppender(division)) {
            return false;
        }
        // Ratis changes the leadership and the voters under this lock, and their senders with them.
        synchronized (division) {
            return division.getInfo().isLeader() && division.getInfo().isAlive() && lacksAppender(division);
        }
    }

    private static boolean lacksAppender(RaftServer.Division division) {
        Set<RaftPeerId> servedFollowers = RatisInternals.appenders(division)
                .filter(each -> each.isRunning() && !each.getLeaderState().isFollowerBootstrapping(each.getFollower()))
                .map(LogAppender::getFollowerId)
                .collect(Collectors.toSet());
        return division.getRaftConf().getCurrentPeers().stream()
                .anyMatch(each -> !each.getId().equals(division.getId()) && !servedFollowers.contains(each.getId()));
    }

    /**
     * Repairs a fault of Ratis. When a connection breaks between an entry and its answer, the leader learns only with the next
     * entry that the follower has it. But a new leader takes no entry before its first one is committed, so it would wait for ever.
     * That entry is a list of voters. A change of voters would stay half done in the same way.
     */
    static void resendConfiguration(RaftServer.Division division) {
        if (!division.getInfo().isLeader()) {
            return;
        }
        long lastIndex = division.getRaftLog().getNextIndex() - 1;
        if (lastIndex != division.getRaftConf().getLogEntryIndex()) {
            return;
        }
        RatisInternals.appenders(division)
                .filter(each -> each instanceof LogAppenderBase baseAppender && !baseAppender.hasPendingDataRequests())
                .filter(each -> each.getFollower().getMatchIndex() < lastIndex
                        && division.getRaftLog().getLastCommittedIndex() < lastIndex)
                .forEach(each -> {
                    if (each.getFollower().getNextIndex() > lastIndex) {
                        RatisInternals.setNextIndex(each, lastIndex);
                    }
                    each.notifyLogAppender();
                });
    }

    /** Whether this node sends the log to one that is no voter yet. Only a new entry shows that such a node has all others. */
    static boolean hasLearner(RaftServer.Division division) {
        return RatisInternals.appenders(division)
                .anyMatch(each -> division.getRaftConf().getPeer(each.getFollowerId()) == null);
    }
}
