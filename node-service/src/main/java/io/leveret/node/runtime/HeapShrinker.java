package io.leveret.node.runtime;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns unused heap to the OS when the process is idle, by enabling G1's periodic collections, which are concurrent,
 * unlike {@code System.gc()}. Leaving them enabled permanently would cost too much CPU on an idle node with many
 * queues.
 */
public final class HeapShrinker {
    private static final Logger LOG = LoggerFactory.getLogger(HeapShrinker.class);
    private static final String MAX_FREE_RATIO_OPTION = "MaxHeapFreeRatio";
    private static final String GC_INTERVAL_OPTION = "G1PeriodicGCInterval";
    /** Allows at least three GCs per sampling period, because G1's first two only prepare the compaction. */
    private static final String GC_INTERVAL_MILLIS = "1000";

    private final HotSpotDiagnosticMXBean vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

    private final HeapShrinkPolicy policy = new HeapShrinkPolicy();
    private final String defaultMaxFreeRatio =
            vm.getVMOption(MAX_FREE_RATIO_OPTION).getValue();
    private boolean isShrinking;

    private HeapShrinker() {}

    /** Starts the shrinker; call once. Does nothing unless G1 is in use with the default periodic GC interval. */
    public static void start(FaultHandler faultHandler) {
        HeapShrinker shrinker = new HeapShrinker();
        if (Boolean.parseBoolean(shrinker.vm.getVMOption("UseG1GC").getValue())
                && shrinker.vm.getVMOption(GC_INTERVAL_OPTION).getOrigin() == VMOption.Origin.DEFAULT) {
            Worker.start("heap", shrinker::step, faultHandler);
        }
    }

    private long step() {
        if (isShrinking) {
            vm.setVMOption(GC_INTERVAL_OPTION, "0");
            vm.setVMOption(MAX_FREE_RATIO_OPTION, defaultMaxFreeRatio);
            trimNativeHeap();
        }
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        isShrinking = policy.onSample(new HeapShrinkPolicy.Sample(cpuNanos(), heap.getUsed(), heap.getCommitted()));
        if (isShrinking) {
            vm.setVMOption(
                    MAX_FREE_RATIO_OPTION, vm.getVMOption("MinHeapFreeRatio").getValue());
            vm.setVMOption(GC_INTERVAL_OPTION, GC_INTERVAL_MILLIS);
        }
        return HeapShrinkPolicy.PERIOD.toNanos();
    }

    /** Sums the CPU time of live threads, excluding GC and JIT. A thread that exits makes one sample too low. */
    private long cpuNanos() {
        return Arrays.stream(threads.getAllThreadIds())
                .map(threads::getThreadCpuTime)
                .sum();
    }

    /** Returns free native memory to the OS. glibc retains much of what the JIT and large socket buffers freed. */
    private static void trimNativeHeap() {
        try {
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "systemTrimNativeHeap",
                            new Object[0],
                            new String[0]);
        } catch (JMException e) {
            LOG.debug("this Java cannot trim its native heap", e);
        }
    }
}
