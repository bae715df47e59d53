package io.leveret.admin.web.page;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.safety.Advice;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.control.ClockOffsets;
import io.leveret.model.view.BrokenLink;
import io.leveret.model.view.NodeFigures;
import io.leveret.model.view.NodeView;
import io.leveret.model.view.SafetyReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/** Builds the warning banners for alarms, paused nodes, partitions and clock skew. Most pages show only the titles. */
public final class AlarmBanners {
    private static final String FORCE_BOOT_ADVICE =
            "Only if the others are really down and cannot be started in time, run leveretctl stop_app, force_boot "
                    + "and start_app on one node: see docs/operating/recovery.md.";

    private AlarmBanners() {}

    /** A title in bold, and its explanation. */
    public record Banner(String title, String text) {}

    /** Returns the banners for the whole cluster. Without a majority, a single banner covers all paused nodes. */
    public static List<Banner> of(ClusterState cluster) {
        if (cluster.hasMajority()) {
            return of(cluster.nodes(), cluster, true);
        }
        List<Banner> banners = new ArrayList<>();
        banners.add(new Banner(
                "The cluster has no majority and is paused",
                "No queue takes or delivers messages, and nothing can be changed. "
                        + Advice.of(SafetyReason.NO_MAJORITY, cluster)
                        + " The cluster resumes automatically when a majority of its nodes reach each other. "
                        + FORCE_BOOT_ADVICE));
        banners.addAll(of(cluster.nodes(), cluster, false));
        return banners;
    }

    public static List<Banner> ofNode(NodeView node, ClusterState cluster) {
        return of(List.of(node), cluster, true);
    }

    private static List<Banner> of(List<NodeView> nodes, ClusterState cluster, boolean includePauses) {
        List<Banner> banners = new ArrayList<>();
        for (BrokenLink link : cluster.brokenLinks()) {
            if (nodes.stream().map(NodeView::name).anyMatch(link::involves)) {
                banners.add(new Banner(
                        cluster.shortName(link.node()) + " and " + cluster.shortName(link.peer())
                                + " cannot reach each other",
                        "Both are running, but " + link.cause()
                                + ". Clients of either node cannot use the queues that the other" + " leads. "
                                + BrokenLink.ADVICE + " leveretctl cluster_status lists the unreachable ports."));
            }
        }
        for (NodeView node : nodes) {
            String name = cluster.shortName(node.name());
            NodeFigures stats = node.figures();
            boolean isDiskHanging = stats != null && Boolean.TRUE.equals(stats.isDiskHanging());
            if (isDiskHanging) {
                banners.add(
                        new Banner(
                                "The disk of " + name + " is not responding",
                                "The node is suspended, and its queues move to other nodes. It resumes automatically when the disk responds."));
            } else if (includePauses && node.isRunning() && node.isPaused()) {
                banners.add(new Banner(
                        name + " has no majority and is paused",
                        "It closed its client connections and confirms nothing until the other nodes are back. "
                                + FORCE_BOOT_ADVICE));
            }
            if (stats == null) {
                continue;
            }
            if (Boolean.TRUE.equals(stats.isMemoryAlarm())) {
                banners.add(new Banner("Memory alarm on " + name + ": publishers are blocked", memoryAlarmText(stats)));
            }
            if (Boolean.TRUE.equals(stats.isDiskAlarm())) {
                banners.add(new Banner(
                        "Disk alarm on " + name + ": publishers are blocked",
                        Formats.bytes(stats.diskFree()) + " free, limit " + Formats.bytes(stats.diskFreeLimit())
                                + ". Consumers are not affected. The alarm ends when more than the limit is free."));
            }
        }
        clockSkew(cluster).ifPresent(banners::add);
        return banners;
    }

    private static Optional<Banner> clockSkew(ClusterState cluster) {
        List<Long> offsets = new ArrayList<>();
        StringJoiner text = new StringJoiner(", ", "Clock offsets: ", ". " + ClockOffsets.ADVICE);
        for (NodeView node : cluster.nodes()) {
            Long offset = node.clockOffsetMillis();
            if (offset != null) {
                offsets.add(offset);
                text.add(cluster.shortName(node.name()) + " " + ClockOffsets.format(offset));
            }
        }
        long skew = ClockOffsets.skewMillis(offsets);
        String title = "The clocks of the nodes differ by " + Math.round(skew / 1000.0) + " s";
        return skew < ClockOffsets.WARNING_MILLIS ? Optional.empty() : Optional.of(new Banner(title, text.toString()));
    }

    private static String memoryAlarmText(NodeFigures stats) {
        Long used = stats.memoryUsed();
        Long limit = stats.memoryLimit();
        if (used != null && limit != null && used <= limit) {
            return "The heap is full. Consumers are not affected. The alarm ends when they have freed some of it."
                    + " For a larger heap, raise -Xmx in LEVERET_JAVA_OPTS.";
        }
        return Formats.bytes(used) + " used, limit " + Formats.bytes(limit)
                + ". Consumers are not affected. The alarm ends when the memory in use is below the limit.";
    }
}
