package io.leveret.system.faults;

import java.time.Duration;

/** The faults of {@link RoutingFaultsIT}. Some leave it to {@link Scene#heal} to undo what they did. */
enum RoutingFault {
    ROLLING_RESTART {
        @Override
        void strike(Scene scene, Runnable awaitHealthy) throws Exception {
            int first = scene.any();
            for (int i = 0; i < Scene.NODES; i++) {
                int node = 1 + (first + i) % Scene.NODES;
                scene.stop(node);
                scene.last(0.5, 2);
                scene.start(node);
                awaitHealthy.run();
            }
        }
    },
    /** The cluster starts with the last release: see {@link Testbed#startBeforeUpgrade}. */
    ROLLING_UPGRADE {
        @Override
        void strike(Scene scene, Runnable awaitHealthy) throws Exception {
            ROLLING_RESTART.strike(scene, awaitHealthy);
        }
    },
    KILL {
        @Override
        void strike(Scene scene, Runnable awaitHealthy) throws Exception {
            int node = scene.any();
            scene.kill(node);
            scene.last(1, 6);
            scene.start(node);
            awaitHealthy.run();
        }
    },
    KILL_ALL {
        @Override
        void strike(Scene scene, Runnable awaitHealthy) throws Exception {
            Fault.KILL_ALL.strike(scene);
        }
    },
    /** Long enough for an early failover, but too short for a node to be declared down. */
    SHORT_STALLS {
        @Override
        void strike(Scene scene, Runnable awaitHealthy) throws Exception {
            stall(scene, 5, 7);
            stall(scene, 1, 5);
        }

        /** No consumer loses its connection, so even a queue that expires within the stall must stay. */
        @Override
        Duration queueExpiry() {
            return Duration.ofSeconds(2);
        }
    },
    LONG_STALL {
        @Override
        void strike(Scene scene, Runnable awaitHealthy) throws Exception {
            stall(scene, 7, 15);
        }
    },
    FULL_PARTITION {
        @Override
        void strike(Scene scene, Runnable awaitHealthy) throws Exception {
            scene.isolate(scene.any());
            scene.last(MIN_PARTITION_SECONDS, MAX_PARTITION_SECONDS);
        }
    },
    PARTIAL_PARTITION {
        @Override
        void strike(Scene scene, Runnable awaitHealthy) throws Exception {
            scene.cutLinkOpposite(scene.any());
            scene.last(MIN_PARTITION_SECONDS, MAX_PARTITION_SECONDS);
        }
    },
    ONE_WAY_PARTITION {
        @Override
        void strike(Scene scene, Runnable awaitHealthy) throws Exception {
            scene.deafen(scene.any());
            scene.last(MIN_PARTITION_SECONDS, MAX_PARTITION_SECONDS);
        }
    };

    /** A partition ends before or after its node is declared down, and before or after that node pauses. */
    private static final int MIN_PARTITION_SECONDS = 8;

    private static final int MAX_PARTITION_SECONDS = 20;

    /** @param awaitHealthy waits until all nodes accept clients, and all replicas are in sync */
    abstract void strike(Scene scene, Runnable awaitHealthy) throws Exception;

    /** The queues' {@code x-expires}: longer than a consumer needs to return to a node that was declared down or restarted. */
    Duration queueExpiry() {
        return Duration.ofSeconds(90);
    }

    private static void stall(Scene scene, int minSeconds, int maxSeconds) throws Exception {
        int node = scene.any();
        scene.freeze(node);
        scene.last(minSeconds, maxSeconds);
        scene.thaw(node);
        scene.last(2, 3);
    }
}
