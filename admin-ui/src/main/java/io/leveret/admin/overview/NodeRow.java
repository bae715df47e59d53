package io.leveret.admin.overview;

import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.NodeRole;
import io.leveret.model.view.NodeFigures;
import io.leveret.model.view.NodeView;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A row of the node list. */
public record NodeRow(NodeView node) {
    /** Fraction of the limit above which the memory gauge shows a warning. */
    private static final double WARNING_THRESHOLD = 0.8;

    public String name() {
        return node.name();
    }

    /** Returns the zone, or an empty string if the node has none. */
    public String zone() {
        return Objects.requireNonNullElse(node.zone(), "");
    }

    public String up() {
        NodeFigures stats = node.figures();
        Long uptime = stats == null ? null : stats.uptime();
        return uptime == null || !node.isRunning() ? "" : "up " + Formats.duration(Duration.ofMillis(uptime));
    }

    public Pill state() {
        NodeFigures stats = node.figures();
        if (!node.isRunning()) {
            return Pill.of("bad", "down");
        }
        if (stats != null && Boolean.TRUE.equals(stats.isDiskHanging())) {
            return Pill.of("bad", "disk hangs");
        }
        if (node.isPaused()) {
            return Pill.of("bad", "paused, no majority");
        }
        if (stats != null && Boolean.TRUE.equals(stats.isMemoryAlarm())) {
            return Pill.of("bad", "memory alarm");
        }
        if (stats != null && Boolean.TRUE.equals(stats.isDiskAlarm())) {
            return Pill.of("bad", "disk alarm");
        }
        if (!node.partitions().isEmpty()) {
            return Pill.of("bad", "link broken");
        }
        if (Boolean.TRUE.equals(node.isDrained())) {
            return Pill.of("warn", "in maintenance");
        }
        return Pill.of("ok", node.role() == NodeRole.WITNESS ? "running, witness" : "running");
    }

    public boolean hasMemory() {
        return node.isRunning() && memoryLimit() != null && memoryUsed() != null;
    }

    /** Formats memory usage as {@code 310 MB of 1.6 GB} or {@code 310 MB, heap 120 MB of 2.3 GB}. */
    public String memory() {
        NodeFigures stats = node.figures();
        if (stats == null || !hasMemory()) {
            return Formats.UNKNOWN;
        }
        String usage = Formats.bytes(memoryUsed()) + " of " + Formats.bytes(memoryLimit());
        return isLimitedByHeap(stats) ? Formats.bytes(stats.memoryUsed()) + ", heap " + usage : usage;
    }

    public String processMemory() {
        NodeFigures stats = node.figures();
        return Formats.bytes(stats == null ? null : stats.memoryUsed());
    }

    /** Returns what {@link #memory} says besides the memory of the process, such as {@code of 1.6 GB}. */
    public String memoryNote() {
        return hasMemory() ? memory().substring(processMemory().length()).replaceFirst("^,? ", "") : "";
    }

    /** Returns the usage that is compared with {@link #memoryLimit}. */
    public @Nullable Long memoryUsed() {
        NodeFigures stats = node.figures();
        return stats == null ? null : isLimitedByHeap(stats) ? stats.heapUsed() : stats.memoryUsed();
    }

    /** Returns the memory watermark or the maximum heap size, whichever is lower. Either can raise a memory alarm. */
    public @Nullable Long memoryLimit() {
        NodeFigures stats = node.figures();
        return stats == null ? null : isLimitedByHeap(stats) ? stats.heapMax() : stats.memoryLimit();
    }

    /**
     * Whether the maximum heap size is below the memory watermark. False if usage already exceeds the watermark, which
     * then causes the alarm, or if the node runs an earlier release that does not report its heap size.
     */
    private static boolean isLimitedByHeap(NodeFigures stats) {
        Long heap = stats.heapMax();
        Long limit = stats.memoryLimit();
        Long used = stats.memoryUsed();
        return heap != null && limit != null && used != null && heap < limit && used <= limit;
    }

    public @Nullable Long memoryNear() {
        Long limit = memoryLimit();
        return limit == null ? null : Long.valueOf((long) (limit * WARNING_THRESHOLD));
    }

    public String disk() {
        NodeFigures stats = node.figures();
        return Formats.bytes(stats == null ? null : stats.diskFree());
    }

    public String files() {
        NodeFigures stats = node.figures();
        if (stats == null || stats.filesUsed() == null) {
            return Formats.UNKNOWN;
        }
        return Formats.number(stats.filesUsed())
                + (stats.filesTotal() == null ? "" : " of " + Formats.number(stats.filesTotal()));
    }

    public String leaders() {
        return node.isRunning() ? Formats.number(node.leaders()) : Formats.UNKNOWN;
    }

    public String mirrors() {
        return node.isRunning() ? Formats.number(node.mirrors()) : Formats.UNKNOWN;
    }

    public String version() {
        String version = node.version();
        return version == null ? "" : version;
    }
}
