package io.leveret.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import org.awaitility.Awaitility;

/** For tests that depend on where a mirrored queue is led. On a busy machine, an early failover can move the leader. */
public final class Leaders {
    private Leaders() {}

    /** Moves the leader of a queue in the vhost "/" to the node, unless it is there. The node must have a replica. */
    public static void ensureOn(Cluster cluster, String queue, int node) throws Exception {
        if (cluster.leader(queue) == node) {
            return;
        }
        Awaitility.await().untilAsserted(() -> {
            BrokerCluster.Answer move = cluster.api(
                    "PUT", "/api/queues/%2F/" + queue + "/leader", "{\"node\":\"" + cluster.nodeName(node) + "\"}");
            assertThat(cluster.leader(queue))
                    .as("the leader of %s after %s", queue, move)
                    .isEqualTo(node);
        });
    }
}
