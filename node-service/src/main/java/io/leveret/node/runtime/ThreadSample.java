package io.leveret.node.runtime;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/** A snapshot of one of this process's threads. {@code nanos} is its CPU time, and the innermost frame is first. */
public record ThreadSample(long id, String name, String state, long nanos, boolean deadlocked, List<String> stack) {
    private static final int MAX_FRAMES = 16;

    /** Samples all threads. The JVM pauses them for about a millisecond to do so. */
    public static List<ThreadSample> sampleAll() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long[] deadlocked = Objects.requireNonNullElse(threads.findDeadlockedThreads(), new long[0]);
        return Stream.of(threads.dumpAllThreads(false, false, MAX_FRAMES))
                .map(info -> new ThreadSample(
                        info.getThreadId(),
                        info.getThreadName(),
                        info.getThreadState().name().toLowerCase(Locale.ROOT),
                        threads.getThreadCpuTime(info.getThreadId()),
                        Arrays.stream(deadlocked).anyMatch(id -> id == info.getThreadId()),
                        Stream.of(info.getStackTrace())
                                .map(StackTraceElement::toString)
                                .toList()))
                .toList();
    }
}
