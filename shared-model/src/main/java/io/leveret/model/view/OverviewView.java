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
        List<Object> contexts) {

    public record QueueTotals(
            long messages,
            @JsonProperty("messages_details") Rate messagesRate,
            @JsonProperty("messages_ready") long ready,
            @JsonProperty("messages_ready_details") Rate readyRate,
            @JsonProperty("messages_unacknowledged") long unacked,
            @JsonProperty("messages_unacknowledged_details") Rate unackedRate) {}

    public record ObjectTotals(int connections, int channels, int exchanges, int queues, int consumers) {}
}
