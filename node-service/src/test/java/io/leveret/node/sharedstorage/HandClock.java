package io.leveret.node.sharedstorage;

import io.leveret.node.runtime.NodeClock;

/** A clock that the test sets. */
final class HandClock implements NodeClock {
    private volatile long seconds = 1_000;

    void advance(long by) {
        seconds += by;
    }

    @Override
    public long nanoTime() {
        return seconds * 1_000_000_000;
    }

    @Override
    public long currentTimeMillis() {
        return seconds * 1_000;
    }
}
