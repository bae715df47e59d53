package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An overview of the cluster, as seen by the responding {@code node}.
 *
 * @param managementVersion the same as {@code compatibleVersion}
 * @param ratesMode always {@code basic}
 * @param sampleRetention RabbitMQ's default periods in seconds, for compatibility. Samples go back an hour
 * @param exchangeTypes the supported exchange types
 * @param productVersion the Leveret release
 * @param productName the product's name
 * @param compatibleVersion the version of RabbitMQ that Leveret is compatible with; tools check it
 * @param clusterName the cluster's name
 * @param runtimeVersion the Java version, for tools that expect that of Erlang
 * @param runtimeFullVersion a longer description of the runtime
 * @param isStatsDisabled always false
 * @param isQueueTotalsEnabled always false
 * @param messageStats message counters and their rates
 * @param churnRates counts of opened and closed connections and channels, and declared, created and deleted queues
 * @param queueTotals the message counts, summed over the queues
 * @param objectTotals the number of objects of each kind
 * @param statisticsBacklog always 0
 * @param node the responding node; needs the tag monitoring
 * @param listeners the open ports of the nodes; needs the tag monitoring
 * @param contexts the {@code node}, {@code description}, {@code path} and {@code port} of the management UI; needs the
 *     tag monitoring
 * @param missingNodes the nodes whose share the totals lack, or null if they are complete
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record OverviewView(
        @JsonProperty("management_version") String managementVersion,
        @JsonProperty("rates_mode") String ratesMode,
        @JsonProperty("sample_retention_policies") Map<String, List<Integer>> sampleRetention,
        @JsonProperty("exchange_types") List<NamedFeature> exchangeTypes,
        @JsonProperty("product_version") String productVersion,
        @JsonProperty("product_name") String productName,
        @JsonProperty("rabbitmq_version") String compatibleVersion,
        @JsonProperty("cluster_name") String clusterName,
        @JsonProperty("erlang_version") String runtimeVersion,
        @JsonProperty("erlang_full_version") String runtimeFullVersion,
        @JsonProperty("disable_stats") boolean isStatsDisabled,
        @JsonProperty("enable_queue_totals") boolean isQueueTotalsEnabled,
        @JsonProperty("message_stats") MessageStats messageStats,
        @JsonProperty("churn_rates") @Nullable CounterSet churnRates,
        @JsonProperty("queue_totals") QueueTotals queueTotals,
        @JsonProperty("object_totals") ObjectTotals objectTotals,
        @JsonProperty("statistics_db_event_queue") int statisticsBacklog,
        String node,
        List<ListenerView> listeners,
        List<Object> contexts,
        @JsonProperty("missing_nodes") @Nullable List<String> missingNodes) {
    /** Creates an overview whose totals are complete. */
    public OverviewView(
            String managementVersion,
            String ratesMode,
            Map<String, List<Integer>> sampleRetention,
            List<NamedFeature> exchangeTypes,
            String productVersion,
            String productName,
            String compatibleVersion,
            String clusterName,
            String runtimeVersion,
            String runtimeFullVersion,
            boolean isStatsDisabled,
            boolean isQueueTotalsEnabled,
            MessageStats messageStats,
            @Nullable CounterSet churnRates,
            QueueTotals queueTotals,
            ObjectTotals objectTotals,
            int statisticsBacklog,
            String node,
            List<ListenerView> listeners,
            List<Object> contexts) {
        this(
                managementVersion,
                ratesMode,
                sampleRetention,
                exchangeTypes,
                productVersion,
                productName,
                compatibleVersion,
                clusterName,
                runtimeVersion,
                runtimeFullVersion,
                isStatsDisabled,
                isQueueTotalsEnabled,
                messageStats,
                churnRates,
                queueTotals,
                objectTotals,
                statisticsBacklog,
                node,
                listeners,
                contexts,
                null);
    }

    /**
     * Message counts, summed over queues.
     *
     * @param messages the number of messages in any state
     * @param ready the number of messages that are ready for delivery
     * @param unacked the number of delivered messages that are not yet acknowledged
     */
    public record QueueTotals(
            long messages,
            @JsonProperty("messages_details") Rate messagesRate,
            @JsonProperty("messages_ready") long ready,
            @JsonProperty("messages_ready_details") Rate readyRate,
            @JsonProperty("messages_unacknowledged") long unacked,
            @JsonProperty("messages_unacknowledged_details") Rate unackedRate) {}

    /**
     * The number of objects of each kind.
     *
     * @param connections the number of connections
     * @param channels the number of channels
     * @param exchanges the number of exchanges
     * @param queues the number of queues
     * @param consumers the number of consumers
     */
    public record ObjectTotals(int connections, int channels, int exchanges, int queues, int consumers) {}
}
