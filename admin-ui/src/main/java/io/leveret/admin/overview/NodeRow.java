package io.leveret.admin.overview;

import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.NodeRole;
import io.leveret.model.view.NodeFigures;
import io.leveret.model.view.NodeView;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A node in the list. */
public record NodeRow(NodeView node) {
    /** The share of the limit from which on the meter warns. */
    private static final double NEAR_LIMIT = 0.8;

    public String name() {
        return node.name();
    }

    /** Empty for none. */
    public String zone() {
        return Objects.requireNonNullElse(node.zone(), "");
    }

    public String up() {
        NodeFigures figures = node.figures();
        Long uptime = figures == null ? null : figures.uptime();
        return uptime == null || !node.isRunning() ? "" : "up " + Formats.duration(Duration.ofMillis(uptime));
    }

    public Pill state() {
        NodeFigures figures = node.figures();
        if (!node.isRunning()) {
            return Pill.of("bad", "down");
        }
        if (figures != null && Boolean.TRUE.equals(figures.isDiskHanging())) {
            return Pill.of("bad", "disk hangs");
        }
        if (node.isPaused()) {
            return Pill.of("bad", "paused, no majority");
        }
        if (figures != null && Boolean.TRUE.equals(figures.isMemoryAlarm())) {
            return Pill.of("bad", "memory alarm");
        }
        if (figures != null && Boolean.TRUE.equals(figures.isDiskAlarm())) {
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

    /** {@code 310 MB of 1.6 GB}, or {@code 310 MB, heap 120 MB of 2.3 GB} */
    public String memory() {
        NodeFigures figures = node.figures();
        if (figures == null || !hasMemory()) {
            return Formats.UNKNOWN;
        }
        String share = Formats.bytes(memoryUsed()) + " of " + Formats.bytes(memoryLimit());
        return isHeapFirst(figures) ? Formats.bytes(figures.memoryUsed()) + ", heap " + share : share;
    }

    /** What counts against {@link #memoryLimit}. */
    public @Nullable Long memoryUsed() {
        NodeFigures figures = node.figures();
        return figures == null ? null : isHeapFirst(figures) ? figures.heapUsed() : figures.memoryUsed();
    }

    /** The lower of the watermark and the heap's size. Either raises the alarm. */
    public @Nullable Long memoryLimit() {
        NodeFigures figures = node.figures();
        return figures == null ? null : isHeapFirst(figures) ? figures.heapMax() : figures.memoryLimit();
    }

    /** Nodes of earlier releases do not tell their heap. An alarm at the watermark is shown against that. */
    private static boolean isHeapFirst(NodeFigures figures) {
        Long heap = figures.heapMax();
        Long limit = figures.memoryLimit();
        Long used = figures.memoryUsed();
        return heap != null && limit != null && used != null && heap < limit && used <= limit;
    }

    public @Nullable Long memoryNear() {
        Long limit = memoryLimit();
        return limit == null ? null : Long.valueOf((long) (limit * NEAR_LIMIT));
    }

    public String disk() {
        NodeFigures figures = node.figures();
        return Formats.bytes(figures == null ? null : figures.diskFree());
    }

    public String files() {
        NodeFigures figures = node.figures();
        if (figures == null || figures.filesUsed() == null) {
            return Formats.UNKNOWN;
        }
        return Formats.number(figures.filesUsed())
                + (figures.filesTotal() == null ? "" : " of " + Formats.number(figures.filesTotal()));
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
