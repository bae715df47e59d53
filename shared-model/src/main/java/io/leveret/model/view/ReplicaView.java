package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A replica of a queue (a Leveret extension). The leader is listed first, then the mirrors from oldest to newest.
 *
 * @param node the node that holds it
 * @param role {@code leader} or {@code mirror}
 * @param state one of {@link State}. It is down if its node is not running, and broken if the replica has failed
 * @param isInSync whether confirms wait for this replica
 * @param isRunning whether the node is running
 * @param behind the number of messages that the replica lacks (an estimate for a leader); absent if unknown
 * @param sync the progress of a running or paused synchronisation; absent if there is none
 * @param downSince when the node went down, in milliseconds since the epoch; absent while it is running
 * @param reason why it is broken, paused or lagging, or which messages it lost to disk corruption; absent otherwise
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ReplicaView(
        String node,
        String role,
        String state,
        @JsonProperty("in_sync") boolean isInSync,
        @JsonProperty("running") boolean isRunning,
        @Nullable Long behind,
        @Nullable SyncView sync,
        @JsonProperty("down_since") @Nullable Long downSince,
        @Nullable String reason) {

    public static final String LEADER = "leader";
    public static final String MIRROR = "mirror";

    /** Returns this replica as a row of RabbitMQ's quorum queue status, without the Raft log positions. */
    public Map<String, String> asQuorumMember() {
        Map<String, String> row = new LinkedHashMap<>();
        row.put("Node Name", node);
        row.put("Raft State", !isRunning ? "noproc" : role.equals(LEADER) ? LEADER : "follower");
        row.put("Membership", isInSync ? "voter" : "promotable");
        return row;
    }

    /** The values of {@link #state()}. */
    public static final class State {
        public static final String LEADER = "leader";
        public static final String IN_SYNC = "in sync";
        public static final String SYNCING = "syncing";
        public static final String PAUSED = "paused";
        public static final String LAGGING = "lagging";
        public static final String NOT_SYNCHRONISED = "not synchronised";
        public static final String DOWN = "down";
        public static final String BROKEN = "broken";

        private State() {}
    }

    /**
     * The progress of a synchronisation.
     *
     * @param messagesDone the number of messages copied
     * @param messagesTotal the number of messages to copy in total
     * @param bytesLeft the number of bytes still to copy
     * @param bytesPerSecond the speed of the copy
     */
    public record SyncView(
            @JsonProperty("messages_done") long messagesDone,
            @JsonProperty("messages_total") long messagesTotal,
            @JsonProperty("bytes_left") long bytesLeft,
            @JsonProperty("bytes_per_second") long bytesPerSecond) {}
}
