package io.leveret.system.harness;

/**
 * Two classes run at a time, as {@code junit-platform.properties} says. One thread runs those {@link OnSharedCluster}. The
 * other runs the rest from the first on, and the former joins it from the last on. So a long class is {@link #EARLY} or {@link
 * #LATE}, and the threads meet among the short ones.
 */
public final class Schedule {
    /** For {@code @Order}. */
    public static final int EARLY = 0;

    /** For {@code @Order}. */
    public static final int LATE = Integer.MAX_VALUE;

    /** For {@code @ResourceLock}: the network namespaces of {@link Lab}. */
    public static final String LAB = "lab";

    /** For {@code @ResourceLock}: 5672, 15672 and the other default ports of this machine. */
    public static final String DEFAULT_PORTS = "default ports";

    private Schedule() {}
}
