package io.leveret.node.runtime;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A thread of this process at one moment.
 *
 * @param nanos the processor time that it has used
 * @param stack the innermost call comes first
 */
public record ThreadSample(long id, String name, String state, long nanos, boolean deadlocked, List<String> stack) {
    private static final int MAX_FRAMES = 16;

    /** Samples all threads. Java halts them for that, for about a millisecond. */
    public static List<ThreadSample> sampleAll() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long[] deadlocked = Objects.requireNonNullElse(threads.findDeadlockedThreads(), new long[0]);
        return Stream.of(threads.dumpAllThreads(false, false, MAX_FRAMES))
                .map(each -> new ThreadSample(
                        each.getThreadId(),
                        each.getThreadName(),
                        each.getThreadState().name().toLowerCase(Locale.ROOT),
                        threads.getThreadCpuTime(each.getThreadId()),
                        Arrays.stream(deadlocked).anyMatch(id -> id == each.getThreadId()),
                        Stream.of(each.getStackTrace())
                                .map(StackTraceElement::toString)
                                .toList()))
                .toList();
    }
}
