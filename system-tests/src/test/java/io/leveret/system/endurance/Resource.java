package io.leveret.system.endurance;

import java.util.List;

/** A resource of a node, with the limit for any sample and for its growth after the warm-up. */
enum Resource {
    LIVE_HEAP_MIB(192, 8),
    /** The index of the Raft log, which a snapshot has just truncated. */
    RAFT_ENTRIES(40_000, 5_000),
    /** Only the events of the cluster, which come too slowly to fill their topic, still add entries. */
    TIMELINE_ENTRIES(14_000, 1_000),
    /** The production checklist allows twice the heap. Below that, the collector may commit more at any time. */
    RESIDENT_MIB(1024, Double.POSITIVE_INFINITY),
    /** A fault adds up to 40 pooled threads, which end when they are idle. */
    THREADS(250, 15),
    DESCRIPTORS(400, 30),
    /** Files of 64 MiB: eight full ones, the current one, two spares, and one that is being reclaimed. */
    LOG_MIB(800, 160),
    /** The backlog, in segments of 64 MiB that are rewritten when they are half empty. */
    SEGMENTS_MIB(384, 128),
    /** Mostly the Raft log, which grows for 20,000 entries between snapshots, and the timeline. */
    OTHER_FILES_MIB(48, 8);

    final double max;
    final double maxGrowth;

    Resource(double max, double maxGrowth) {
        this.max = max;
        this.maxGrowth = maxGrowth;
    }

    /** Returns the median of the last third minus that of the middle third, which ignores the warm-up and single bursts. */
    static double growth(List<Double> samples) {
        int size = samples.size();
        int third = size / 3;
        return median(samples.subList(size - third, size)) - median(samples.subList(size - 2 * third, size - third));
    }

    private static double median(List<Double> samples) {
        return samples.stream().sorted().toList().get(samples.size() / 2);
    }
}
