package io.leveret.node.control.problems;

import io.leveret.model.NodeName;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.ProblemKind;
import io.leveret.node.broker.diagnosis.DiagnosisFormat;
import io.leveret.node.runtime.DiskSpaceMonitor;
import io.leveret.node.runtime.DiskStallDetector;
import io.leveret.node.runtime.MemoryMonitor;
import io.leveret.node.runtime.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reports this node's memory alarm, disk alarm and hanging disk. Thread-safe. */
public final class AlarmProblems implements ProblemSource {
    private final NodeName node;
    private final boolean isWitness;
    private final MemoryMonitor memory;
    private final DiskSpaceMonitor disk;
    private final DiskStallDetector stalls;
    private volatile @Nullable Long memorySince;
    private volatile @Nullable Long diskSince;
    private volatile @Nullable Long stallSince;

    public AlarmProblems(
            NodeName node,
            boolean isWitness,
            MemoryMonitor memory,
            DiskSpaceMonitor disk,
            DiskStallDetector stalls,
            NodeClock clock) {
        this.node = node;
        this.isWitness = isWitness;
        this.memory = memory;
        this.disk = disk;
        this.stalls = stalls;
        memory.addListener(isHigh -> memorySince = isHigh ? clock.currentTimeMillis() : null);
        disk.addListener((isLow, freeBytes) -> diskSince = isLow ? clock.currentTimeMillis() : null);
        stalls.addListener(isStalled -> stallSince = isStalled ? clock.currentTimeMillis() : null);
    }

    @Override
    public List<Finding> find() {
        List<Finding> findings = new ArrayList<>();
        if (memory.isHigh()) {
            findings.add(memoryAlarm().since(memorySince));
        }
        if (disk.isLow()) {
            findings.add(diskAlarm().since(diskSince));
        }
        if (stalls.isStalled()) {
            String evidence = "A disk operation has taken longer than "
                    + DiagnosisFormat.duration(stalls.deadline().toMillis()) + ". The node's log names the file.";
            findings.add(
                    Finding.ofNode(ProblemKind.DISK_HANGING, node, evidence).since(stallSince));
        }
        return findings;
    }

    private Finding memoryAlarm() {
        long used = memory.usedBytes();
        long limit = memory.limitBytes();
        boolean isHeapFull = used <= limit;
        String evidence = (isHeapFull ? "The heap is full, although the node uses only " : "The node uses ")
                + size(used) + ", and its limit is " + size(limit) + ".";
        String advice = ProblemKind.MEMORY_ALARM.nextStep()
                + (isHeapFull
                        ? " For a larger heap, raise -Xmx in LEVERET_JAVA_OPTS."
                        : " If the limit is too low, raise it with set_vm_memory_high_watermark.");
        return alarm(ProblemKind.MEMORY_ALARM, evidence, NextStep.run(advice, "-n", node.value(), "memory_breakdown"));
    }

    private Finding diskAlarm() {
        String evidence = size(disk.freeBytes()) + " are free, and the limit is " + size(disk.limitBytes())
                + ". The alarm ends at " + size(disk.clearBytes()) + ".";
        String advice = ProblemKind.DISK_ALARM.nextStep()
                + " If the limit is too high, lower it with set_disk_free_limit. For the queues of other vhosts, add -p.";
        return alarm(
                ProblemKind.DISK_ALARM,
                evidence,
                NextStep.run(advice, "list_queues", "name", "messages", "message_bytes"));
    }

    /** The alarm of a witness blocks no publisher and delays no synchronisation. */
    private Finding alarm(ProblemKind kind, String evidence, NextStep step) {
        return isWitness
                ? Finding.ofNode(ProblemKind.WITNESS_ALARM, node, evidence + " Clients are not affected.")
                        .reason(kind.word())
                : Finding.ofNode(kind, node, evidence + " Consumers are not affected.")
                        .nextStep(step);
    }

    private static String size(long bytes) {
        return String.format(Locale.ROOT, "%,d MiB", bytes >> 20);
    }
}
