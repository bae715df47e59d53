package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replication state of a queue under its current leader, as a Leveret extension of the queue view.
 *
 * @param epoch a number that increases with each new leader
 * @param isLeaderOpen whether the leader has loaded its messages and serves clients
 * @param abandoned the number of replicas that may have messages which the leader lacks
 * @param messagesOn the offline nodes with abandoned replicas; if there are any, the queue may be missing messages
 * @param safety how safe the queue is against the loss of a node; absent before release 1.1.0
 * @param replicas all replicas, leader first
 * @param isMirroredByDefault true for the queue of an MQTT session or shared subscription that is mirrored without a
 *     policy; otherwise absent
 */
public record ReplicationView(
        long epoch,
        @JsonProperty("leader_open") boolean isLeaderOpen,
        long abandoned,

        @JsonProperty("messages_on") @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable
        List<String> messagesOn,

        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable SafetyView safety,
        List<ReplicaView> replicas,

        @JsonProperty("mirrored_by_default") @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        Boolean isMirroredByDefault) {

    public ReplicationView(
            long epoch,
            boolean isLeaderOpen,
            long abandoned,
            @Nullable List<String> messagesOn,
            @Nullable SafetyView safety,
            List<ReplicaView> replicas) {
        this(epoch, isLeaderOpen, abandoned, messagesOn, safety, replicas, null);
    }
}
