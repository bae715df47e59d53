package io.leveret.node.runtime;

/** The memory of a process at this moment. All sizes are in bytes. */
interface MemoryReadings {
    /** The memory of the machine, or the limit of the container if that is lower. */
    long physicalBytes();

    /** The size that the heap can grow to. */
    long maxHeapBytes();

    /** The memory that the process uses. */
    long usedBytes();

    /** The part of the used memory that holds old objects. A collection frees at most this much. */
    long oldGenBytes();

    /** Whether old objects nearly fill the heap. Only {@link #collect} shows how many of them are garbage. */
    boolean isHeapFull();

    /** Runs the garbage collector. */
    void collect();
}
