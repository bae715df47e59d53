package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.Outcome;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** See {@link LeaderAppends}. */
@Timeout(120)
class LeaderAppendsTest extends MetadataStores {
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
}
