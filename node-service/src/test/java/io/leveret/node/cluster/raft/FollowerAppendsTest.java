package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.Outcome;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** See {@link FollowerAppends}. */
@Tag("engine")
@Timeout(120)
class FollowerAppendsTest extends MetadataStores {
    @Test
    void aFollowerGetsMetadataAfterAFailedAppend() throws Exception {
        startAll();
        String leader = leader();
        String follower =
                NAMES.stream().filter(name -> !name.equals(leader)).findFirst().orElseThrow();
        FollowerAppends.last(stores.get(follower).raft().division())
                .set(CompletableFuture.failedFuture(new IllegalStateException("an entry came too early")));
        assertThat(get(stores.get(leader).submit(vhost("later")))).isEqualTo(Outcome.CREATED);
        await().until(() -> stores.get(follower).image().vhost(new VhostName("later")) != null);
    }
}
