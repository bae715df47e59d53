package io.leveret.admin.node;

import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.NodeRole;
import io.leveret.model.view.MaintenanceView;
import io.leveret.model.view.NodeView;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A row of the maintenance page. {@code left} lists what still runs on the node; null if it did not respond. */
public record MaintenanceRow(NodeView node, @Nullable MaintenanceView left) {
    private static final int MAX_LISTED_QUEUES = 10;

    public boolean isDraining() {
        return left != null && left.draining();
    }

    /** Whether the node accepts clients, and can therefore be drained. */
    public boolean isServing() {
        return obstacle().isEmpty() && !isDraining();
    }

    /** Returns the reason why the node cannot be drained or revived, or an empty string if it can. */
    public String obstacle() {
        if (!node.isRunning()) {
            return "Start it first.";
        }
        if (node.isPaused()) {
            return "It cannot reach a majority of the nodes.";
        }
        if (left == null) {
            return "It is unresponsive.";
        }
        return node.role() == NodeRole.WITNESS ? "A witness has no clients and no queues." : "";
    }

    public Pill state() {
        if (!node.isRunning() || node.isPaused()) {
            return Pill.of("bad", node.isRunning() ? "paused" : "down");
        }
        if (left == null) {
            return Pill.of("", "unknown");
        }
        if (!left.draining()) {
            return Pill.of("ok", "in service");
        }
        return left.connections() + left.leaders() + left.shovels() > 0
                ? Pill.of("busy", "draining")
                : Pill.of("warn", "drained");
    }

    public String connections() {
        return left == null ? Formats.UNKNOWN : Formats.number(left.connections());
    }

    public String leaders() {
        return left == null ? Formats.UNKNOWN : Formats.number(left.leaders());
    }

    public String staying() {
        return left == null ? Formats.UNKNOWN : Formats.number(left.staying().size());
    }

    /** Describes the effect of draining the node. */
    public String effect() {
        MaintenanceView status = Objects.requireNonNull(left);
        String effect = "This closes " + Formats.count(status.connections(), "connection") + " and moves "
                + Formats.count(status.leaders(), "leader") + ".";
        List<String> staying = status.staying();
        if (staying.isEmpty()) {
            return effect;
        }
        return effect + " No other node can lead " + Formats.count(staying.size(), "queue")
                + ", which would be unavailable while this node is stopped: "
                + String.join(", ", staying.subList(0, Math.min(MAX_LISTED_QUEUES, staying.size())))
                + (staying.size() > MAX_LISTED_QUEUES ? " and others." : ".");
    }
}
