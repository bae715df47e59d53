package io.leveret.system.faults;

import io.leveret.testing.ErrorLines;

/** What goes wrong in a cluster of three nodes. Some leave it to {@link Scene#heal} to undo what they did. */
enum Fault {
    /** kill -9 of the node that leads most queues. */
    KILL_LEADER {
        @Override
        void strike(Scene scene) throws Exception {
            scene.kill(scene.busiest());
            scene.last(0.5, 10);
        }
    },
    KILL_ALL {
        @Override
        void strike(Scene scene) throws Exception {
            for (int node = 1; node <= Scene.NODES; node++) {
                scene.kill(node);
            }
            scene.last(0.1, 3);
        }
    },
    /** Faster than the cluster recovers. */
    KILL_IN_TURN {
        @Override
        void strike(Scene scene) throws Exception {
            for (int node = 1; node <= Scene.NODES; node++) {
                scene.kill(node);
                scene.last(0.1, 2);
                scene.start(node);
                scene.last(3, 12);
            }
        }
    },
    FREEZE_LEADER {
        @Override
        void strike(Scene scene) throws Exception {
            scene.freeze(scene.busiest());
            scene.last(5, 40);
        }
    },
    FREEZE_ALL {
        @Override
        void strike(Scene scene) throws Exception {
            for (int node = 1; node <= Scene.NODES; node++) {
                scene.freeze(node);
            }
            scene.last(5, 20);
        }
    },
    /** Short pauses, as a garbage collector or a hypervisor makes them. */
    HICCUPS {
        @Override
        void strike(Scene scene) throws Exception {
            for (int i = 0; i < 5; i++) {
                int node = scene.any();
                scene.freeze(node);
                scene.last(0.5, 11);
                scene.thaw(node);
                scene.last(0.2, 4);
            }
        }
    },
    /** Clients still reach the node, and it does not know that it is alone. */
    ISOLATE {
        @Override
        void strike(Scene scene) throws Exception {
            scene.isolate(scene.any());
            scene.last(5, 35);
        }
    },
    /** One node receives nothing from the others, which receive everything from it. */
    DEAF {
        @Override
        void strike(Scene scene) throws Exception {
            scene.deafen(scene.any());
            scene.last(8, 35);
        }
    },
    /** Two nodes do not reach each other, and the third reaches both. */
    PARTIAL {
        @Override
        void strike(Scene scene) throws Exception {
            scene.cutLinkOpposite(scene.any());
            scene.last(10, 40);
        }
    },
    FLAPPING {
        @Override
        void strike(Scene scene) throws Exception {
            for (int i = 0; i < 6; i++) {
                scene.isolate(scene.any());
                scene.last(0.5, 9);
                scene.join();
                scene.last(0.5, 6);
            }
        }
    },
    FULL_DISK {
        @Override
        void strike(Scene scene) throws Exception {
            ErrorLines.expect("No space left on device");
            scene.fillDisk(scene.any());
            scene.last(5, 25);
        }
    },
    /** The disk does not answer, as a broken controller or a lost network disk. It reports no error. */
    HANGING_DISK {
        @Override
        void strike(Scene scene) throws Exception {
            ErrorLines.expect("disk is not responding");
            scene.freezeDisk(scene.busiest());
            scene.last(5, 40);
        }
    },
    /** Most writes wait for a while. */
    SLOW_DISK {
        @Override
        void strike(Scene scene) throws Exception {
            int node = scene.busiest();
            for (int i = 0; i < 15; i++) {
                scene.freezeDisk(node);
                scene.last(0.2, 2);
                scene.thawDisk(node);
                scene.last(0.05, 0.5);
            }
        }
    },
    /** A crash loses what the disk had reported as durable. The other nodes have it. */
    LYING_DISK {
        @Override
        void strike(Scene scene) throws Exception {
            int node = scene.any();
            scene.lieAboutDisk(node);
            scene.last(1, 10);
            scene.killWithLoss(node);
            scene.last(0.1, 10);
        }
    },
    /** Wall clocks jump, as after a wrong answer of a time server, or when a virtual machine is resumed. */
    CLOCK_JUMPS {
        @Override
        void strike(Scene scene) throws Exception {
            for (int i = 0; i < 6; i++) {
                scene.shiftClock(scene.any());
                scene.last(1, 8);
            }
        }
    },
    /** A node dies and starts again with a clock that is wrong. */
    CLOCK_JUMPS_AND_KILL {
        @Override
        void strike(Scene scene) throws Exception {
            int node = scene.busiest();
            scene.shiftClock(node);
            scene.last(0.1, 10);
            scene.kill(node);
            scene.shiftClock(node);
            scene.last(0.1, 3);
            scene.start(node);
            scene.shiftClock(scene.any());
            scene.last(5, 20);
        }
    },
    /** Mirrors come, go and move. */
    POLICIES {
        @Override
        void strike(Scene scene) throws Exception {
            for (int i = 0; i < 6; i++) {
                scene.changePolicy();
                scene.last(0.5, 5);
            }
        }
    },
    POLICIES_AND_KILL {
        @Override
        void strike(Scene scene) throws Exception {
            scene.changePolicy();
            scene.last(0.1, 3);
            scene.kill(scene.any());
            scene.changePolicy();
            scene.last(0.5, 8);
        }
    },
    /** The isolated node comes back when another has just died. */
    ISOLATE_AND_KILL {
        @Override
        void strike(Scene scene) throws Exception {
            int isolated = scene.any();
            scene.isolate(isolated);
            scene.last(1, 20);
            scene.kill(scene.lab().others(isolated)[0]);
            scene.last(0.1, 5);
            scene.join();
            scene.last(0.1, 8);
        }
    };

    abstract void strike(Scene scene) throws Exception;
}
