package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.VhostName;
import io.leveret.node.runtime.FileTree;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class StuckLeaderTest extends MetadataStores {
    @Test
    void aNodeJoinsAlthoughTheLeaderKeepsAFailedChangeOfVoters() throws Exception {
        startAll();
        String leader = leader();
        String joining =
                NAMES.stream().filter(each -> !each.equals(leader)).findFirst().orElseThrow();
        get(stores.get(leader).submit(vhost("v")));
        stop(joining);
        FileTree.delete(directory.resolve(joining));
        await().until(() -> leaveAChangePending(stores.get(leader()).raft()));

        get(start(joining));

        assertThat(stores.get(joining).image().vhost(new VhostName("v"))).isNotNull();
    }

    /** Returns false if the server is no longer the leader. */
    private static boolean leaveAChangePending(LocalRaftServer raft) throws ReflectiveOperationException {
        Object state = ((AtomicReference<?>) field(field(raft.division(), "role"), "leaderState")).get();
        if (state == null) {
            return false;
        }
        Object pending = field(state, "pendingRequests");
        Method add = pending.getClass().getDeclaredMethod("addConfRequest", SetConfigurationRequest.class);
        add.setAccessible(true);
        add.invoke(
                pending,
                new SetConfigurationRequest(
                        ClientId.randomId(),
                        raft.self(),
                        raft.division().getGroup().getGroupId(),
                        1,
                        List.copyOf(raft.division().getGroup().getPeers())));
        return true;
    }

    private static Object field(Object of, String name) throws ReflectiveOperationException {
        Field field = of.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(of);
    }
}
