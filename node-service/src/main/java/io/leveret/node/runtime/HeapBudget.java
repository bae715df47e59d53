package io.leveret.node.runtime;

/**
 * The memory plan of a node: every limit that is a part of the heap. docs/operating/alarms.md has it for operators, and
 * {@code HeapBudgetTest} checks that the shares fit into the heap together. Pure.
 */
public enum HeapBudget {
    /** {@link #DEFINITIONS} and {@link #CLIENTS} together. */
    OBJECTS(5, 8),
    /** Queues, exchanges, bindings, users and vhosts. Also the parsed file of an import, which becomes them. */
    DEFINITIONS(1, 2),
    /** Connections, channels and consumers. */
    CLIENTS(1, 2),
    /** The state for each pair of a publisher and a queue. It uses what {@link #OBJECTS} leave: see {@link #publisherStateLimit}. */
    PUBLISHER_STATE(1, 8),
    /** The large policies or parameters of one kind, or the permissions of a vhost. */
    SETTINGS(1, 16),
    /**
     * The bodies that queues keep in memory. In the regions of G1 a large one takes up to twice its size. A larger cache
     * would lengthen pauses, and stay resident.
     */
    QUEUED_BODIES(1, 10, 64),
    /** The {@link MessagePool}, unless the objects leave less: see {@link #messagePoolLimit}. */
    MESSAGES(1, 4),
    /** {@link #OBJECTS} and {@link #MESSAGES} together. */
    OBJECTS_AND_MESSAGES(3, 4),
    /**
     * By default the largest body. It is in memory up to three times (received, in the journal's write buffer, in a
     * segment's), and a leader may receive one from each node.
     */
    LARGEST_BODY(1, 16),
    /** Records that wait to be written to the journal. */
    JOURNAL(1, 32, 32),
    /** What the leaders of a node may have accepted, and one replica node has not stored yet. */
    REPLICATION_WINDOW(1, 32, 16),

    /** Publishes from other nodes that wait for admission. They belong to the {@link #MESSAGES} of their origins. */
    REMOTE_PUBLISHES(1, 8, 128),

    /** The largest body of a restore. The journal and the links to mirrors need room for it, too. */
    RESTORED_BODY(1, 4, 128),
    /** What waits in direct memory for a peer that does not read. Beyond this, a link without progress is closed. */
    STALLED_LINK(1, 4, 128);

    private final int numerator;
    private final int denominator;
    private final long maxBytes;

    HeapBudget(int numerator, int denominator) {
        this(numerator, denominator, Integer.MAX_VALUE);
    }

    HeapBudget(int numerator, int denominator, int maxMebibytes) {
        this.numerator = numerator;
        this.denominator = denominator;
        this.maxBytes = (long) maxMebibytes << 20;
    }

    /** The maximum heap of this process. */
    public static long heapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /** The share in this process. */
    public long bytes() {
        return bytesFor(heapBytes());
    }

    public long bytesFor(long heapBytes) {
        return Math.min(maxBytes, heapBytes / denominator * numerator);
    }

    /** The size of the {@link MessagePool} while definitions and clients take so much. */
    public static long messagePoolLimit(long objectBytes, long heapBytes) {
        return Math.min(
                MESSAGES.bytesFor(heapBytes),
                OBJECTS_AND_MESSAGES.bytesFor(heapBytes) - Math.min(objectBytes, OBJECTS.bytesFor(heapBytes)));
    }

    /** The size of {@link #PUBLISHER_STATE} for the given size of definitions and clients: at least 1/8 of its maximum. */
    public static long publisherStateLimit(long objectBytes, long heapBytes) {
        long maxLimit = PUBLISHER_STATE.bytesFor(heapBytes);
        return Math.max(maxLimit / 8, Math.min(maxLimit, OBJECTS.bytesFor(heapBytes) - objectBytes));
    }

    /**
     * For {@link #DEFINITIONS} or {@link #CLIENTS}: the share while the other one takes so much. The other may be beyond
     * its limit, as after a restart with a smaller heap. That takes no more away, so clients can always connect.
     */
    public long limitGivenUsage(long otherBytes, long heapBytes) {
        return Math.min(bytesFor(heapBytes), OBJECTS.bytesFor(heapBytes) - Math.min(otherBytes, bytesFor(heapBytes)));
    }
}
