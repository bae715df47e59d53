package io.leveret.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.system.harness.Cluster;

/** Destroys a node with its disk, and follows "Replace a lost node" in {@code docs/operating/recovery.md}. Not thread-safe. */
final class HostReplacement {
    /** The two ways of the runbook's second step. */
    enum Way {
        SAME_NAME,
        /** Forgets the node, and adds one that reuses the free name. */
        NEW_MEMBER
    }

    private static final String RETRY_ADVICE = "Check that the mirrors are in sync, and run this again";
    private static final int MAX_REBALANCE_RETRIES = 2;

    private final Cluster cluster;
    private final Scene scene;
    private final int lost;
    private final int survivor;

    HostReplacement(Cluster cluster, Scene scene, int lost) {
        this.cluster = cluster;
        this.scene = scene;
        this.lost = lost;
        survivor = scene.lab().others(lost)[0];
    }

    /** @param awaitHealthy waits until all nodes accept clients, and all queues have all their replicas in sync */
    void run(Way way, Runnable awaitHealthy) throws Exception {
        scene.kill(lost);
        scene.lab().replaceDisk(cluster.data(lost));
        scene.says("the disk of rabbit" + lost + " is lost");
        await().untilAsserted(() -> assertThat(ctl("cluster_status")).contains(Cluster.name(lost) + " is down"));

        assertThat(ctl("forget_cluster_node", "--dry-run", Cluster.name(lost))).doesNotContain("Queue '");

        if (way == Way.SAME_NAME) {
            cluster.launchReplacement(lost, survivor);
        } else {
            ctl("forget_cluster_node", Cluster.name(lost));
            cluster.launch(lost);
        }
        scene.says("start the replacement: " + way);

        // All policies synchronise automatically.
        ctl("await_online_nodes", String.valueOf(Scene.NODES));
        awaitHealthy.run();

        for (int node = 1; node <= Scene.NODES; node++) {
            String name = Cluster.name(node);
            await().untilAsserted(() -> ctl("what_if", "--lose", name));
        }

        rebalance(awaitHealthy);
        scene.says("rabbit" + lost + " is replaced");
    }

    /**
     * Follows the command's advice if it could not make a move. Under load the new node may be evicted while it takes
     * over its leaders, and its backoff can outlast a handover.
     */
    private void rebalance(Runnable awaitHealthy) throws Exception {
        Cluster.Output output = cluster.ctl(survivor, "rebalance", "all");
        for (int retry = 0; retry < MAX_REBALANCE_RETRIES && output.err().contains(RETRY_ADVICE); retry++) {
            scene.says("repeat the rebalance: " + output.err().replace('\n', ' '));
            awaitHealthy.run();
            output = cluster.ctl(survivor, "rebalance", "all");
        }
        assertThat(output.code()).as("%s", output).isZero();
    }

    private String ctl(String... words) throws Exception {
        return cluster.ctlOrFail(survivor, words);
    }
}
