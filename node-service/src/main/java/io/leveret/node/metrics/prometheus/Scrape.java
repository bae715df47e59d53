package io.leveret.node.metrics.prometheus;

import io.leveret.model.QueueName;
import io.leveret.node.clients.ChannelStatistics;
import io.leveret.node.clients.ConnectionStatistics;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The statistics collected from the event loops for one request, limited to the selected vhosts. {@code abandoned}
 * counts, per queue, the messages on a local replica that was left behind by an unclean failover.
 */
record Scrape(
        ClusterImage image,
        List<ConnectionStatistics> connections,
        List<ChannelStatistics> channels,
        List<QueueMetricsSnapshot> queues,
        Map<QueueName, Long> abandoned,
        ProblemMetrics.@Nullable Sample problems,
        long timeMillis) {}
