package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.statemachine.StateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** See {@link LogAppenderMonitor}. */
@Timeout(120)
class LogAppenderMonitorTest extends MetadataStores {
    @Test
    void aFollowerGetsMetadataAfterTheLeaderStoppedSendingThem() throws Exception {
        startAll();
        String leader = leader();
        LogAppender stopped = RatisInternals.appenders(stores.get(leader).raft().division())
                .findFirst()
                .orElseThrow();
        String follower = stopped.getFollower().getId().toString();
        stopped.stopAsync().get();
        assertThat(get(stores.get(leader).submit(vhost("later")))).isEqualTo(Outcome.CREATED);
        await().until(() -> stores.get(follower).image().vhost(new VhostName("later")) != null);
    }

    @Test
    void aNodeThatJoinsWithALogBeyondTheLeadersSnapshotCatchesUp() throws Exception {
        startAll();
        RatisMetadataStore leader = stores.get(leader());
        String away = NAMES.stream()
                .filter(each -> stores.get(each) != leader)
                .findFirst()
                .orElseThrow();
        get(leader.submit(vhost("in the snapshot")));
        // Any pause can move the leadership, so each possible leader needs the snapshot.
        for (RatisMetadataStore each : stores.values()) {
            get(each.fetchLatest());
            get(each.raft().takeSnapshot());
        }
        get(leader.submit(vhost("in the log")));
        await().until(() -> stores.get(away).image().vhost(new VhostName("in the log")) != null);
        stop(away);
        // As after a kill, which writes no snapshot.
        Path snapshots = settings(away).groupDirectory(0).resolve("sm");
        FileTree.delete(snapshots);
        FileTree.createDirectories(snapshots);
        await().until(() -> get(stores.get(leader()).raft().removeVoter(RaftPeerId.valueOf(away))));
        settings(away).files().writeJoinState(MemberState.JoinState.EMPTY);

        get(start(away));

        get(stores.get(away).submit(vhost("later")));
    }

    @Test
    void aNodeStopsWhenRatisClosesItsGroup() throws Exception {
        startAll();
        stores.get(NAMES.get(0)).raft().division().close();
        await().untilAsserted(() -> assertThat(faults).anyMatch(each -> each.startsWith("Raft has stopped")));
        stop(NAMES.get(0));
        faults.clear();
    }

    @Test
    void aNodeStopsWhenRatisCannotWriteItsLog() throws Exception {
        startAll();
        StateMachine.EventApi events =
                stores.get(NAMES.get(0)).raft().division().getStateMachine().event();
        events.notifyLogFailed(new ClosedByInterruptException(), null);
        assertThat(faults).isEmpty();
        events.notifyLogFailed(new IOException("No space left on device"), null);
        assertThat(faults).singleElement().asString().startsWith("cannot write the metadata (Raft) log");
        faults.clear();
    }

    @Test
    void aFollowerStillCountsAfterRatisHasReplacedItsSender() throws Exception {
        startAll();
        String leader = leader();
        get(stores.get(leader).submit(vhost("before")));
        List<LogAppender> senders =
                RatisInternals.appenders(stores.get(leader).raft().division()).toList();
        senders.get(0).getLeaderState().restart(senders.get(0));
        stop(senders.get(1).getFollowerId().toString());

        assertThat(get(stores.get(leader).submit(vhost("later")))).isEqualTo(Outcome.CREATED);
    }
}
