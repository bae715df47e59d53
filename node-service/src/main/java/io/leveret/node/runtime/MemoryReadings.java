package io.leveret.node.runtime;

/** The current memory usage of a process. All sizes are in bytes. */
interface MemoryReadings {
    /** The memory of the machine, or the limit of the container if that is lower. */
    long physicalBytes();

    long maxHeapBytes();

    long usedBytes();

    /** The memory occupied by old-generation objects, which is the most that a collection can free. */
    long oldGenBytes();

    /** Whether the old generation nearly fills the heap. Only {@link #collect} reveals how much is garbage. */
    boolean isHeapFull();

    void collect();
}
