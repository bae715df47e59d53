package io.leveret.system.operator;

import io.leveret.system.harness.Pause;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * The kill or partition that comes on top of an {@link OperatorFault}. It begins some time after one of the operator's steps,
 * and ends by itself. So it meets the same step on a fast and on a slow machine. It has a thread of its own.
 */
final class Mishap {
    /** Long enough for the majority to record the isolated node as down, and for that node to pause. */
    private static final int MAX_PARTITION_MILLIS = 18_000;

    private final Machines machines;
    private final boolean isPartition;
    private final List<Integer> targets;
    private final int delayMillis;
    private final int lastsMillis;
    private final CountDownLatch stepsLeft;
    private final FutureTask<Boolean> task = new FutureTask<>(this::happen);

    /** @param steps how often the operator's fault calls {@link #step} */
    Mishap(Machines machines, int victim, int steps, SplittableRandom random) {
        this.machines = machines;
        isPartition = random.nextBoolean();
        List<Integer> other = List.of(Machines.others(victim).get(random.nextInt(2)));
        targets = List.of(List.of(victim), List.of(victim), other, other, Machines.NODES)
                .get(random.nextInt(5));
        stepsLeft = new CountDownLatch(1 + random.nextInt(steps));
        delayMillis = random.nextInt(2_500);
        lastsMillis = isPartition ? random.nextInt(1_000, MAX_PARTITION_MILLIS) : random.nextInt(2_000);
    }

    void start() {
        new Thread(task, "mishap").start();
    }

    void step() {
        stepsLeft.countDown();
    }

    /** Returns when the mishap is over. One that still waits for its step begins now. */
    void finish() throws InterruptedException, ExecutionException {
        while (stepsLeft.getCount() > 0) {
            step();
        }
        task.get();
    }

    private boolean happen() throws Exception {
        stepsLeft.await();
        Pause.millis(delayMillis);
        // The operator may have stopped the target. Some node always runs.
        List<Integer> struck = isPartition || targets.stream().anyMatch(machines::isRunning)
                ? targets
                : Machines.NODES.stream().filter(machines::isRunning).limit(1).toList();
        for (int node : struck) {
            if (isPartition) {
                machines.isolate(node);
            } else {
                machines.crash(node);
            }
        }
        Pause.millis(lastsMillis);
        for (int node : struck) {
            if (isPartition) {
                machines.reconnect(node);
            } else {
                machines.revive(node);
            }
        }
        return true;
    }
}
