package io.leveret.node.journal;

import io.leveret.node.runtime.NodeClock;

/** Counts the write-ahead log's batch writes and fsyncs. Updated by the writer thread; readable from any thread. */
final class GroupCounters {

    private final NodeClock clock;
    private volatile long groups;
    private volatile long bytes;
    private volatile long writeNanos;
    private volatile long fsyncs;
    private volatile long fsyncNanos;

    GroupCounters(NodeClock clock) {
        this.clock = clock;
    }

    long now() {
        return clock.nanoTime();
    }

    void recordGroup(long groupBytes, long elapsedNanos) {
        writeNanos = writeNanos + elapsedNanos;
        bytes = bytes + groupBytes;
        groups = groups + 1;
    }

    void recordFsync(long elapsedNanos) {
        fsyncNanos = fsyncNanos + elapsedNanos;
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

    long fsyncNanos() {
        return fsyncNanos;
    }
}
