package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An overview of the cluster, as seen by the responding {@code node}.
 *
 * @param compatibleVersion the version of RabbitMQ that Leveret is compatible with; tools check it
 * @param churnRates counts of opened and closed connections and channels, and declared, created and deleted queues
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

    public record QueueTotals(
            long messages,
            @JsonProperty("messages_details") Rate messagesRate,
            @JsonProperty("messages_ready") long ready,
            @JsonProperty("messages_ready_details") Rate readyRate,
            @JsonProperty("messages_unacknowledged") long unacked,
            @JsonProperty("messages_unacknowledged_details") Rate unackedRate) {}

    public record ObjectTotals(int connections, int channels, int exchanges, int queues, int consumers) {}
}
