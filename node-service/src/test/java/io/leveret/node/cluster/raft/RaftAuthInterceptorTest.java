package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.client.api.GroupManagementApi;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;

class RaftAuthInterceptorTest extends MetadataStores {
    @Test
    void aStrangerNeitherLearnsTheGroupNorAddsOne() throws Exception {
        voters = voters.subList(0, 1);
        get(start("a@host"));
        RaftPeer node = stores.get("a@host").raft().selfPeer();
        RaftGroup guessed = RaftGroup.valueOf(MetadataSettings.groupId("a guess", 0), node);
        RaftProperties patient = new RaftProperties();
        RaftClientConfigKeys.Rpc.setRequestTimeout(patient, TimeDuration.ONE_MINUTE);

        try (RaftClient stranger = RaftClient.newBuilder()
                .setRaftGroup(guessed)
                .setProperties(patient)
                .setRetryPolicy(RetryPolicies.noRetry())
                .build()) {
            GroupManagementApi groups = stranger.getGroupManagementApi(node.getId());
            assertThatThrownBy(groups::list).hasStackTraceContaining("not a node of this cluster");
            assertThatThrownBy(() -> groups.add(guessed)).hasStackTraceContaining("not a node of this cluster");
        }
        assertThat(stores.get("a@host").raft().adminClient().getGroupInfo(node.getId()))
                .isNotNull();
    }
}
