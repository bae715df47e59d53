package io.leveret.system.operator;

import io.leveret.system.harness.Cluster;
import io.leveret.system.operator.ClusterWatch.Excuse;
import io.leveret.system.operator.RoundQueues.Kind;
import java.util.concurrent.Callable;

/**
 * Takes a node out of its cluster and brings it back with leveretctl. Like an operator, it repeats the commands that a
 * kill or a partition has interrupted. Not thread-safe.
 */
final class OperatorCommands {
    private final OperatorScene scene;
    private final Machines machines;
    private final ClusterWatch watch;
    private final int node;
    private final int other;

    OperatorCommands(OperatorScene scene, int node) {
        this.scene = scene;
        this.machines = scene.machines();
        this.watch = scene.watch();
        this.node = node;
        this.other = scene.anyOther(node);
    }

    void reset() throws Exception {
        leaves();
        excuseIfWithoutSettings();
        repeat("reset", () -> scene.ctl(node, "stop_app") && scene.ctl(node, "reset"));
    }

    void forceReset() throws Exception {
        excuseIfWithoutSettings();
        repeat("force_reset", () -> {
            if (!scene.ctl(node, "stop_app")) {
                return false;
            }
            scene.noteDestruction(machines.cluster().data(node));
            return scene.ctl(node, "force_reset");
        });
    }

    /** @param isBySettings whether its settings, if it has some, lead the node back, and not join_cluster */
    void startAfterReset(boolean isBySettings) throws Exception {
        if (isBySettings && !machines.isWithoutSettings(node)) {
            repeat("start_app", () -> scene.ctl(node, "start_app"));
        } else {
            join();
        }
    }

    void join() throws Exception {
        excuseIfWithoutSettings();
        repeat(
                "join_cluster",
                () -> scene.ctl(node, "stop_app")
                        && scene.ctl(node, "join_cluster", Cluster.name(other))
                        && scene.ctl(node, "start_app")
                        && !watch.isApart(node));
    }

    void forget() throws Exception {
        leaves();
        scene.step();
        scene.await("rabbit" + node + " is forgotten", () -> {
            var nodes = scene.api().get(other, "/nodes").valueStream();
            var listed = nodes.filter(each -> each.path("name").asString().equals(Cluster.name(node)))
                    .findFirst();
            return listed.isEmpty()
                    || (!listed.get().path("running").asBoolean()
                            && scene.ctl(other, "forget_cluster_node", "--force", Cluster.name(node)));
        });
    }

    void awaitForgotten() throws Exception {
        scene.step();
        scene.await("rabbit" + node + ", which is forgotten, stays in the state stopped", () -> {
            startIfEndedAsForgotten();
            return watch.state(node).equals("stopped");
        });
    }

    /** Its queue without mirrors leaves with it. */
    private void leaves() {
        scene.losses().mayBeMissing(scene.queues().name(Kind.PLAIN, node));
    }

    /** If such a node crashes between a reset and the next join, it starts as a cluster of its own. */
    private void excuseIfWithoutSettings() {
        if (machines.isWithoutSettings(node)) {
            watch.excuse(node, Excuse.ORDERED);
        }
    }

    private void repeat(String command, Callable<Boolean> attempt) throws Exception {
        scene.step();
        scene.await(command + " succeeds on rabbit" + node, () -> {
            startIfEndedAsForgotten();
            return !watch.state(node).isEmpty() && attempt.call();
        });
    }

    /** A running node exits when it learns that it is no longer a member. */
    private void startIfEndedAsForgotten() throws Exception {
        if (machines.hasEndedByItself(node) && machines.lastWords(node).contains("has forgotten this node")) {
            machines.says("rabbit" + node + " has ended, because it is forgotten");
            machines.start(node, machines.isWithoutSettings(node));
        }
    }
}
