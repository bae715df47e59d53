package io.leveret.node.runtime;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import io.leveret.model.server.NativeHeap;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;

/**
 * Returns unused heap to the OS when the process is idle, by enabling G1's periodic collections, which are concurrent,
 * unlike {@code System.gc()}. Leaving them enabled permanently would cost too much CPU on an idle node with many
 * queues.
 */
public final class HeapShrinker {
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
        }
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        boolean wasShrinking = isShrinking;
        isShrinking = policy.onSample(new HeapShrinkPolicy.Sample(cpuNanos(), heap.getUsed(), heap.getCommitted()));
        if (wasShrinking || policy.isIdle()) {
            NativeHeap.trim();
        }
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
}
