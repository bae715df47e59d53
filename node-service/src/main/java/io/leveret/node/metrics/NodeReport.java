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
 * The report of one node to the node that answers a client. Parts that were not requested are null.
 *
 * @param queues the queues that the node leads
 * @param traffic what the node's channels do with the queue, if a single one was requested
 * @param churn numbers of connections, channels and queues that were created and deleted
 * @param owners open connections that own exclusive queues, by id
 * @param memory the use of the memory, in bytes
 * @param counters counters of the process since its start
 * @param totals sums that replace the lists
 * @param faults the queues whose copy on the node is broken or has lost messages
 * @param links null for releases before 1.2.0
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

    /** The same report with these queues, and with what is wrong with the node's copies of queues. */
    public NodeReport withQueues(List<QueueReport> ledQueues, List<QueueFault> queueFaults) {
        return with(ledQueues, queueFaults.isEmpty() ? null : queueFaults, setAside, links);
    }

    /** The same report with the messages that the node has set aside. */
    public NodeReport with(@Nullable SetAsideSummary summary) {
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

    /** The parts that a client can request. */
    public enum Part {
        QUEUES,
        CONNECTIONS,
        CHANNELS,
        /** The publishes of each channel by exchange. */
        DETAILS,
        EXCHANGES,
        NODE,
        /** Releases before 1.0.0 ignore this. */
        SET_ASIDE,
        /** Sums that replace the lists of queues, connections and channels. */
        TOTALS,
        /** Allows a sum for each vhost to replace its queues. */
        BY_VHOST,
        /** Allows {@link QueueReportCache} to replace the queues. */
        RECENT
    }
}
