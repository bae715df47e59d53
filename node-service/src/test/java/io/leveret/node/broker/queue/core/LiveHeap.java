package io.leveret.node.broker.queue.core;

/** Measures how much the live objects of this JVM grow. */
public final class LiveHeap {
    private final long startBytes = usedBytes();

    /** Returns the growth since this object was created, divided by a number of items. */
    public double bytesPer(long count) {
        return (usedBytes() - startBytes) / (double) count;
    }

    private static long usedBytes() {
        Runtime runtime = Runtime.getRuntime();
        for (int i = 0; i < 4; i++) {
            System.gc();
        }
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
