package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.leveret.model.definition.QueueType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A queue. Its statistics are absent while it has no leader, or if the request disables them.
 *
 * @param name the queue's name
 * @param vhost the name of the vhost
 * @param type {@code classic} or {@code quorum}
 * @param isDurable whether it survives a restart
 * @param isExclusive whether it belongs to one connection, and is deleted with it
 * @param isAutoDelete whether it is deleted when its last consumer leaves
 * @param arguments the arguments with which it was declared
 * @param leader the node of the leader, or of the last leader when there is none
 * @param state "running", "idle", "flow", "syncing", "paused", "down" (no leader that can serve it) or "stopped"
 * @param mirrors running mirrors, the oldest first; absent when no policy mirrors the queue
 * @param syncedMirrors the mirrors in the in-sync set; absent whenever {@code mirrors} is absent
 * @param recoverableMirrors mirrors that could become the leader, running or not; null when the queue is not mirrored
 * @param policy the name of the top policy that applies, if any
 * @param operatorPolicy the name of the operator policy that applies, if any
 * @param effectivePolicy the merged definitions of its policies and operator policy
 * @param exclusiveConsumerTag the tag of its exclusive consumer, if any
 * @param singleActiveConsumerTag the tag of its single active consumer, if any
 * @param headMessageTimestamp the timestamp property of its first message, by convention in seconds since the epoch
 * @param idleSince the time of the last use; absent while it is in use
 * @param exclusiveOwner the connection that owns an exclusive queue
 * @param syncMessages messages that the running synchronisation has copied; absent when none is running
 * @param storage {@code mode} (default or lazy), {@code len} (ready messages) and the average message rates
 * @param messageStats message counters and their rates
 * @param consumerDetails its consumers; only in the response for a single queue
 * @param replication Leveret extension: the state of its replicas
 * @param pause the pause of its deliveries, if any
 * @param delayedRetry "disabled", or the settings, such as "all (min: 1000ms, max: 30000ms)"
 * @param inheritedPolicies the other policies that apply, because {@code policy} inherits, from the top; absent if none do
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QueueView(
        String name,
        String vhost,
        String type,
        @JsonProperty("durable") boolean isDurable,
        @JsonProperty("exclusive") boolean isExclusive,
        @JsonProperty("auto_delete") boolean isAutoDelete,
        Map<String, Object> arguments,
        @JsonProperty("node") @Nullable String leader,
        @Nullable String state,
        @JsonProperty("slave_nodes") @Nullable List<String> mirrors,
        @JsonProperty("synchronised_slave_nodes") @Nullable List<String> syncedMirrors,

        @JsonProperty("recoverable_slaves") @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable
        List<String> recoverableMirrors,

        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String policy,

        @JsonProperty("operator_policy") @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable
        String operatorPolicy,

        @JsonProperty("effective_policy_definition") @Nullable
        Map<String, Object> effectivePolicy,

        @JsonProperty("exclusive_consumer_tag") @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable
        String exclusiveConsumerTag,

        @JsonProperty("single_active_consumer_tag") @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable
        String singleActiveConsumerTag,

        @JsonProperty("head_message_timestamp") @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable
        Long headMessageTimestamp,

        @JsonProperty("idle_since") @Nullable String idleSince,
        @JsonProperty("owner_pid_details") @Nullable ConnectionReference exclusiveOwner,
        @JsonProperty("sync_messages") @Nullable Long syncMessages,
        @JsonProperty("backing_queue_status") @Nullable Map<String, Object> storage,
        @JsonUnwrapped @Nullable QueueFigures figures,
        @JsonProperty("message_stats") @Nullable MessageStats messageStats,
        @JsonProperty("consumer_details") @Nullable List<ConsumerView> consumerDetails,
        @Nullable ReplicationView replication,
        @Nullable PauseView pause,
        @JsonProperty("delayed_retry") @Nullable String delayedRetry,
        @JsonProperty("inherited_policies") @Nullable List<String> inheritedPolicies)
        implements Named {
    /** Creates a view without the field that release 1.3.0 lacks. */
    public QueueView(
            String name,
            String vhost,
            String type,
            boolean isDurable,
            boolean isExclusive,
            boolean isAutoDelete,
            Map<String, Object> arguments,
            @Nullable String leader,
            @Nullable String state,
            @Nullable List<String> mirrors,
            @Nullable List<String> syncedMirrors,
            @Nullable List<String> recoverableMirrors,
            @Nullable String policy,
            @Nullable String operatorPolicy,
            @Nullable Map<String, Object> effectivePolicy,
            @Nullable String exclusiveConsumerTag,
            @Nullable String singleActiveConsumerTag,
            @Nullable Long headMessageTimestamp,
            @Nullable String idleSince,
            @Nullable ConnectionReference exclusiveOwner,
            @Nullable Long syncMessages,
            @Nullable Map<String, Object> storage,
            @JsonUnwrapped @Nullable QueueFigures figures,
            @Nullable MessageStats messageStats,
            @Nullable List<ConsumerView> consumerDetails,
            @Nullable ReplicationView replication,
            @Nullable PauseView pause,
            @Nullable String delayedRetry) {
        this(
                name,
                vhost,
                type,
                isDurable,
                isExclusive,
                isAutoDelete,
                arguments,
                leader,
                state,
                mirrors,
                syncedMirrors,
                recoverableMirrors,
                policy,
                operatorPolicy,
                effectivePolicy,
                exclusiveConsumerTag,
                singleActiveConsumerTag,
                headMessageTimestamp,
                idleSince,
                exclusiveOwner,
                syncMessages,
                storage,
                figures,
                messageStats,
                consumerDetails,
                replication,
                pause,
                delayedRetry,
                null);
    }

    /** Creates a view without the fields that release 1.1.0 lacks. */
    public QueueView(
            String name,
            String vhost,
            String type,
            boolean isDurable,
            boolean isExclusive,
            boolean isAutoDelete,
            Map<String, Object> arguments,
            @Nullable String leader,
            @Nullable String state,
            @Nullable List<String> mirrors,
            @Nullable List<String> syncedMirrors,
            @Nullable List<String> recoverableMirrors,
            @Nullable String policy,
            @Nullable String operatorPolicy,
            @Nullable Map<String, Object> effectivePolicy,
            @Nullable String exclusiveConsumerTag,
            @Nullable String singleActiveConsumerTag,
            @Nullable Long headMessageTimestamp,
            @Nullable String idleSince,
            @Nullable ConnectionReference exclusiveOwner,
            @Nullable Long syncMessages,
            @Nullable Map<String, Object> storage,
            @JsonUnwrapped @Nullable QueueFigures figures,
            @Nullable MessageStats messageStats,
            @Nullable List<ConsumerView> consumerDetails,
            @Nullable ReplicationView replication) {
        this(
                name,
                vhost,
                type,
                isDurable,
                isExclusive,
                isAutoDelete,
                arguments,
                leader,
                state,
                mirrors,
                syncedMirrors,
                recoverableMirrors,
                policy,
                operatorPolicy,
                effectivePolicy,
                exclusiveConsumerTag,
                singleActiveConsumerTag,
                headMessageTimestamp,
                idleSince,
                exclusiveOwner,
                syncMessages,
                storage,
                figures,
                messageStats,
                consumerDetails,
                replication,
                null,
                null);
    }

    /** Returns the names of all policies that apply, from the top. */
    public List<String> policies() {
        return Stream.concat(
                        Stream.ofNullable(policy),
                        Stream.ofNullable(inheritedPolicies).flatMap(List::stream))
                .toList();
    }

    /** Returns RabbitMQ's quorum queue fields. They are derived from the replicas, so they work for older nodes too. */
    @JsonAnyGetter
    Map<String, Object> quorumFields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (replication == null || !QueueType.of(type).replicatesByMajority()) {
            return fields;
        }
        List<ReplicaView> replicas = replication.replicas();
        replicas.stream()
                .filter(replica -> replica.isRunning() && replica.role().equals(ReplicaView.LEADER))
                .forEach(replica -> fields.put("leader", replica.node()));
        fields.put("members", replicas.stream().map(ReplicaView::node).toList());
        fields.put(
                "online",
                replicas.stream()
                        .filter(ReplicaView::isRunning)
                        .map(ReplicaView::node)
                        .toList());
        return fields;
    }
}
