package io.leveret.node.metrics;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.leveret.model.view.ChannelView;
import io.leveret.model.view.ConnectionReference;
import io.leveret.model.view.ConnectionView;
import io.leveret.model.view.CounterSet;
import io.leveret.model.view.NodeFigures;
import io.leveret.model.view.QueueTraffic;
import io.leveret.model.view.SetAsideSummary;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One node's statistics, sent to the node that handles an API request. Sections that were not requested are null.
 *
 * @param queues the queues that the node leads
 * @param traffic the traffic between the node's channels and the queue, if a single queue was requested
 * @param churn the numbers of connections, channels and queues that were created and deleted
 * @param owners open connections that own exclusive queues, by id
 * @param memory memory usage, in bytes
 * @param counters process counters since startup
 * @param totals aggregates that replace the lists of queues, connections and channels
 * @param faults the queues whose replica on the node has failed or lost messages
 * @param links the state of the node's connections to its peers; null for releases before 1.2.0
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NodeReport(
        String node,
        @Nullable List<QueueReport> queues,
        @Nullable Map<String, ConnectionReference> owners,
        @Nullable List<ConnectionView> connections,
        @Nullable List<ChannelView> channels,
        @Nullable List<ConsumerReport> consumers,
        @Nullable QueueTraffic traffic,
        @Nullable NodeFigures figures,
        @Nullable CounterSet churn,
        @Nullable CounterSet counters,
        @Nullable Map<String, Object> memory,
        @Nullable List<ExchangeReport> exchanges,
        @Nullable String version,
        boolean isPaused,
        @Nullable NodeTotals totals,
        @Nullable List<QueueFault> faults,
        @Nullable SetAsideSummary setAside,
        @Nullable LinkReport links) {

    /** Returns a copy with the given queue reports and replica failures. */
    public NodeReport withQueues(List<QueueReport> ledQueues, List<QueueFault> queueFaults) {
        return with(ledQueues, queueFaults.isEmpty() ? null : queueFaults, setAside, links);
    }

    public NodeReport withSetAside(@Nullable SetAsideSummary summary) {
        return with(queues, faults, summary, links);
    }

    public NodeReport withLinks(LinkReport report) {
        return with(queues, faults, setAside, report);
    }

    private NodeReport with(
            @Nullable List<QueueReport> ledQueues,
            @Nullable List<QueueFault> queueFaults,
            @Nullable SetAsideSummary summary,
            @Nullable LinkReport linkReport) {
        return new NodeReport(
                node,
                ledQueues,
                owners,
                connections,
                channels,
                consumers,
                traffic,
                figures,
                churn,
                counters,
                memory,
                exchanges,
                version,
                isPaused,
                totals,
                queueFaults,
                summary,
                linkReport);
    }

    /** The report sections that a client can request. */
    public enum Part {
        QUEUES,
        CONNECTIONS,
        CHANNELS,
        /** Each channel's publish counts per exchange. */
        DETAILS,
        EXCHANGES,
        NODE,
        /** A summary of the messages that were set aside for an operator. Releases before 1.0.0 ignore this section. */
        SET_ASIDE,
        /** Sums instead of the lists of queues, connections and channels. */
        TOTALS,
        /** Allows the node to return one aggregate per vhost instead of a report for each queue. */
        BY_VHOST,
        /** Allows queue reports to be served from the {@link QueueReportCache}. */
        RECENT
    }
}
