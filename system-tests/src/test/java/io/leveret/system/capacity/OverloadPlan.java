package io.leveret.system.capacity;

import static io.leveret.system.capacity.Overload.KIB;
import static io.leveret.system.capacity.Overload.MIB;

import io.leveret.system.capacity.Overload.QueueType;
import io.leveret.system.capacity.ThrottledClient.Pace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A round of {@link OverloadIT}, derived from a seed. It has a wide fanout, one with large bodies, and an arbitrary one.
 *
 * @param hasRestart whether a node is down while the backlogs are published; true for odd seeds
 * @param stalledUploads number of publishers that stop in the middle of a body of {@code stalledBytes}
 */
record OverloadPlan(long seed, boolean hasRestart, int stalledUploads, int stalledBytes, List<Flow> flows) {
    static final int MAX_BODY_BYTES = 20 * MIB;

    /** Limits the bodies of a flow in all its queues, so that a round writes at most 600 MiB on each node. */
    private static final int MAX_FLOW_BYTES = 200 * MIB;

    private static final int MAX_FLOW_COPIES = 30_000;
    private static final List<Integer> WIDTHS = List.of(1, 3, 10, 30, 100, 300, 1_000);
    private static final List<Integer> SIZES =
            List.of(0, 100, KIB, 10 * KIB, 100 * KIB, 600 * KIB, 2 * MIB, 6 * MIB, 12 * MIB, MAX_BODY_BYTES);

    /**
     * The traffic of one fanout exchange.
     *
     * @param messages number of messages of each publisher
     * @param isBacklog whether it is published before any consumer starts
     */
    record Flow(
            int queues,
            List<QueueType> types,
            int bytes,
            int messages,
            boolean isBacklog,
            Clients publishers,
            Clients consumers) {}

    record Clients(int count, Pace pace) {}

    static OverloadPlan of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Flow> flows = List.of(
                flow(random, pick(random, WIDTHS.subList(4, WIDTHS.size())), 0, true),
                flow(random, pick(random, WIDTHS.subList(0, 3)), 6 * MIB, random.nextBoolean()),
                flow(random, pick(random, WIDTHS), 0, false));
        return new OverloadPlan(seed, seed % 2 != 0, random.nextInt(4), random.nextInt(MIB, MAX_BODY_BYTES), flows);
    }

    private static Flow flow(SplittableRandom random, int queues, int minBytes, boolean isBacklog) {
        int bytes = pick(
                random,
                SIZES.stream()
                        .filter(size -> size >= minBytes && size <= MAX_FLOW_BYTES / queues)
                        .toList());
        int messages = Math.min(MAX_FLOW_COPIES, MAX_FLOW_BYTES / Math.max(1, bytes)) / queues;
        int publishers = Math.min(messages, random.nextInt(3, 31));
        List<QueueType> types = new ArrayList<>(List.of(QueueType.values()));
        Collections.rotate(types, random.nextInt(types.size()));
        return new Flow(
                queues,
                random.nextBoolean() ? types : types.subList(0, 1),
                bytes,
                messages / publishers,
                isBacklog,
                new Clients(publishers, pick(random, List.of(Pace.FAST, Pace.FAST, Pace.SLOW))),
                new Clients(random.nextInt(3, 31), pick(random, List.of(Pace.values()))));
    }

    private static <T> T pick(SplittableRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @Override
    public String toString() {
        String head = "seed %d: %s, %d stalled uploads of %d bytes"
                .formatted(seed, hasRestart ? "a mirror returns" : "no restart", stalledUploads, stalledBytes);
        return Stream.concat(Stream.of(head), flows.stream().map(Flow::toString))
                .collect(Collectors.joining("\n  "));
    }
}
