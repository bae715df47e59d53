package io.leveret.node.journal;

import io.leveret.node.runtime.NodeClock;

/** Counts groups and fsyncs of the log. The writing thread writes the counters, any thread reads them. */
final class GroupCounters {

    private final NodeClock clock;
    private volatile long groups;
    private volatile long bytes;
    private volatile long writeNanos;
    private volatile long fsyncs;
    private volatile long nanos;

    GroupCounters(NodeClock clock) {
        this.clock = clock;
    }

    long now() {
        return clock.nanoTime();
    }

    void group(long groupBytes, long took) {
        writeNanos = writeNanos + took;
        bytes = bytes + groupBytes;
        groups = groups + 1;
    }

    void fsynced(long took) {
        nanos = nanos + took;
        fsyncs = fsyncs + 1;
    }

    long groups() {
        return groups;
    }

    long bytes() {
        return bytes;
    }

    long writeNanos() {
        return writeNanos;
    }

    long fsyncs() {
        return fsyncs;
    }

    long nanos() {
        return nanos;
    }
}
