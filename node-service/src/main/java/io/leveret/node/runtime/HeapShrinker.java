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
 * Returns free heap to the operating system when the process is quiet. G1 does that in its periodic collections, which are
 * concurrent, unlike {@code System.gc()}. Left on, they would cost an idle node with many queues too much CPU.
 */
public final class HeapShrinker {
    private static final Logger LOG = LoggerFactory.getLogger(HeapShrinker.class);
    private static final String MAX_FREE_RATIO_OPTION = "MaxHeapFreeRatio";
    private static final String GC_INTERVAL_OPTION = "G1PeriodicGCInterval";
    /** At least three collections fit into a period, because the first two only prepare the compaction. */
    private static final String GC_INTERVAL_MILLIS = "1000";

    private final HotSpotDiagnosticMXBean vmOptions =
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

    private final HeapShrinkPolicy policy = new HeapShrinkPolicy();
    private final String defaultMaxFreeRatio =
            vmOptions.getVMOption(MAX_FREE_RATIO_OPTION).getValue();
    private boolean isShrinking;

    private HeapShrinker() {}

    /** Once per process. It has no effect with another collector, and leaves an interval of the operator alone. */
    public static void start(FaultHandler faultHandler) {
        HeapShrinker shrinker = new HeapShrinker();
        if (Boolean.parseBoolean(shrinker.vmOptions.getVMOption("UseG1GC").getValue())
                && shrinker.vmOptions.getVMOption(GC_INTERVAL_OPTION).getOrigin() == VMOption.Origin.DEFAULT) {
            Worker.start("heap", shrinker::step, faultHandler);
        }
    }

    private long step() {
        if (isShrinking) {
            vmOptions.setVMOption(GC_INTERVAL_OPTION, "0");
            vmOptions.setVMOption(MAX_FREE_RATIO_OPTION, defaultMaxFreeRatio);
            trimNativeHeap();
        }
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        isShrinking = policy.onSample(new HeapShrinkPolicy.Sample(cpuNanos(), heap.getUsed(), heap.getCommitted()));
        if (isShrinking) {
            vmOptions.setVMOption(
                    MAX_FREE_RATIO_OPTION,
                    vmOptions.getVMOption("MinHeapFreeRatio").getValue());
            vmOptions.setVMOption(GC_INTERVAL_OPTION, GC_INTERVAL_MILLIS);
        }
        return HeapShrinkPolicy.PERIOD.toNanos();
    }

    /** Leaves out the collector and the JIT compilers, which are no load. A thread that ends can hide the load of one period. */
    private long cpuNanos() {
        return Arrays.stream(threads.getAllThreadIds())
                .map(threads::getThreadCpuTime)
                .sum();
    }

    /** glibc keeps much of what the JIT compilers and large socket buffers have freed. */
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
