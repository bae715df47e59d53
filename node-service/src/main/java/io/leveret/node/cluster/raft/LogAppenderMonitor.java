package io.leveret.node.cluster.raft;

import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.leader.LogAppenderBase;

/**
 * Monitors the Raft leader's log appender threads, one per follower. Ratis does not restart an appender that was
 * interrupted or stopped, so its follower gets no metadata while this node leads. It does replace one that has thrown,
 * but then treats the follower as joining: its acks no longer count towards a commit, and a failed join disconnects it.
 */
final class LogAppenderMonitor {
    private LogAppenderMonitor() {}

    /** Whether this node is the leader, and some voter has no working appender. */
    static boolean hasBrokenAppender(RaftServer.Division division) {
        if (!division.getInfo().isLeader() || !lacksAppender(division)) {
            return false;
        }
        // Ratis changes the leadership, the voters and their appenders under this lock.
        synchronized (division) {
            return division.getInfo().isLeader() && division.getInfo().isAlive() && lacksAppender(division);
        }
    }

    private static boolean lacksAppender(RaftServer.Division division) {
        Set<RaftPeerId> served = RatisInternals.appenders(division)
                .filter(each -> each.isRunning() && !each.getLeaderState().isFollowerBootstrapping(each.getFollower()))
                .map(LogAppender::getFollowerId)
                .collect(Collectors.toSet());
        return division.getRaftConf().getCurrentPeers().stream()
                .anyMatch(each -> !each.getId().equals(division.getId()) && !served.contains(each.getId()));
    }

    /**
     * Resends the last configuration entry, to work around a Ratis bug. If a connection breaks between an entry and its
     * ack, only the next entry reveals that the follower has it. A new leader accepts no entries until its first one, a
     * configuration entry, is committed, so it would wait forever. A configuration change would get stuck in the same
     * way.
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
                .filter(appender -> appender instanceof LogAppenderBase base && !base.hasPendingDataRequests())
                .filter(appender -> appender.getFollower().getMatchIndex() < lastIndex
                        && division.getRaftLog().getLastCommittedIndex() < lastIndex)
                .forEach(appender -> {
                    if (appender.getFollower().getNextIndex() > lastIndex) {
                        RatisInternals.setNextIndex(appender, lastIndex);
                    }
                    appender.notifyLogAppender();
                });
    }

    /** Whether this node replicates to a learner. Ratis notices that one has caught up only on a new entry. */
    static boolean hasLearner(RaftServer.Division division) {
        return RatisInternals.appenders(division)
                .anyMatch(appender -> division.getRaftConf().getPeer(appender.getFollowerId()) == null);
    }
}
