package io.leveret.system.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.operator.ClusterWatch.Excuse;
import io.leveret.system.operator.RoundQueues.Kind;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** What an operator does to one node of three, by accident or on purpose. Each ends with that node back in the cluster. */
enum OperatorFault {
    WIPED_DISK(3) {
        @Override
        void strike(OperatorScene scene, int node) throws Exception {
            scene.stop(node);
            scene.destroy(scene.takeDirectory(node, "wiped"));
            scene.startEmpty(node);
        }
    },
    /** The node starts on its bare mount point. The operator notices at any moment, and mounts the volume over it. */
    MISSING_VOLUME(5) {
        @Override
        void strike(OperatorScene scene, int node) throws Exception {
            scene.stop(node);
            Path volume = scene.takeDirectory(node, "volume");
            scene.startEmpty(node);
            if (scene.maybe()) {
                scene.awaitMember(node);
            }
            scene.last(0, 3);
            scene.restartOn(node, volume);
        }
    },
    /** The snapshot is from the node's last run, or from the one before. */
    DISK_SET_BACK(4) {
        @Override
        void strike(OperatorScene scene, int node) throws Exception {
            Path snapshot = scene.snapshot(node);
            scene.declareLate(node);
            if (scene.maybe()) {
                scene.stop(node);
                scene.start(node);
                scene.awaitMember(node);
            }
            scene.last(0.5, 2);
            scene.restartOn(node, snapshot);
        }
    },
    /** Both nodes must refuse to start, and leave the directories as they are. */
    SWAPPED_DISKS(6) {
        @Override
        void strike(OperatorScene scene, int node) throws Exception {
            int other = scene.anyOther(node);
            scene.stop(node);
            scene.stop(other);
            scene.swapDirectories(node, other);
            List<Map<Path, Long>> before = List.of(scene.checksums(node), scene.checksums(other));
            scene.start(node);
            scene.start(other);
            scene.awaitRefusal(node, other);
            assertThat(scene.checksums(node)).as("the refused folder").isEqualTo(before.get(0));
            assertThat(scene.checksums(other)).as("the refused folder").isEqualTo(before.get(1));
            scene.swapDirectories(node, other);
            scene.start(node);
            scene.start(other);
        }
    },
    /** The node becomes a full member on a wrong, empty directory. The operator may even delete its emptied queue. */
    EMPTY_DIRECTORY(5) {
        @Override
        void strike(OperatorScene scene, int node) throws Exception {
            scene.stop(node);
            Path right = scene.takeDirectory(node, "right");
            scene.startEmpty(node);
            scene.awaitMember(node);
            scene.awaitInSync();
            scene.last(0, 1);
            if (scene.maybe()) {
                scene.deleteQueue(Kind.PLAIN, node);
            }
            scene.restartOn(node, right);
        }
    },
    /**
     * The directory is that of a cluster of one, with the same node name and secret. Its messages must be saved, too.
     */
    FOREIGN_DIRECTORY(5) {
        @Override
        void strike(OperatorScene scene, int node) throws Exception {
            scene.stop(node);
            Path right = scene.takeDirectory(node, "right");
            scene.machines().isolate(node);
            scene.serveAlone(node, Excuse.CANNOT_KNOW);
            scene.stop(node);
            scene.machines().reconnect(node);
            scene.start(node);
            scene.awaitMember(node);
            scene.saveForeignMessages(node);
            scene.restartOn(node, right);
        }
    },
    RESET(3) {
        @Override
        void strike(OperatorScene scene, int node) throws Exception {
            OperatorCommands commands = new OperatorCommands(scene, node);
            commands.reset();
            scene.last(0, 1);
            commands.startAfterReset(scene.maybe());
        }
    },
    FORCE_RESET(3) {
        @Override
        void strike(OperatorScene scene, int node) throws Exception {
            OperatorCommands commands = new OperatorCommands(scene, node);
            commands.forceReset();
            scene.last(0, 1);
            commands.startAfterReset(scene.maybe());
        }
    },
    /** The node leaves, confirms messages as a cluster of its own, and joins again. */
    JOIN(5) {
        @Override
        void strike(OperatorScene scene, int node) throws Exception {
            OperatorCommands commands = new OperatorCommands(scene, node);
            commands.reset();
            scene.stop(node);
            scene.serveAlone(node, Excuse.ORDERED);
            commands.join();
        }
    },
    /** The node is down or cut off when the others forget it. It must keep its data, and wait for join_cluster. */
    FORGET(5) {
        @Override
        void strike(OperatorScene scene, int node) throws Exception {
            OperatorCommands commands = new OperatorCommands(scene, node);
            if (scene.maybe()) {
                scene.stop(node);
                commands.forget();
                scene.start(node);
            } else {
                scene.machines().isolate(node);
                commands.forget();
                scene.machines().reconnect(node);
            }
            commands.awaitForgotten();
            commands.join();
        }
    };

    private final int steps;

    OperatorFault(int steps) {
        this.steps = steps;
    }

    /** About how many steps it has, with the one before it. A {@link Mishap} follows one of them. */
    int steps() {
        return steps;
    }

    abstract void strike(OperatorScene scene, int node) throws Exception;
}
