package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.leveret.model.NodeRole;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A node of the cluster. Its statistics are absent while it is down.
 *
 * @param name the node's name, such as {@code rabbit1@localhost}
 * @param type always {@code disc}
 * @param isRunning whether it is running
 * @param partitions running nodes that this node cannot reach
 * @param role {@link NodeRole}; absent if unknown
 * @param zone its availability zone, if one is set
 * @param version its Leveret release
 * @param isRaftLeader whether it leads the Raft group that holds the cluster metadata
 * @param isPaused whether it is paused, because it has no majority
 * @param leaders the number of queues that it leads
 * @param mirrors the number of queues that it mirrors
 * @param counters counters since the start of the node; the HTTP API inlines them among the statistics
 * @param memory memory usage in bytes, by category; the HTTP API shows it on request
 * @param isDrained whether it is in maintenance
 * @param setAside its set-aside (quarantined) messages; absent if unknown
 * @param clockOffsetMillis how far its clock is ahead of the responding node's, or null if unknown; an extension
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NodeView(
        String name,
        String type,
        @JsonProperty("running") boolean isRunning,
        List<String> partitions,
        @JsonUnwrapped @Nullable NodeFigures figures,
        @Nullable NodeRole role,
        @Nullable String zone,
        @Nullable String version,
        @JsonProperty("raft_leader") boolean isRaftLeader,
        @JsonProperty("paused") boolean isPaused,
        int leaders,
        int mirrors,
        @Nullable CounterSet counters,
        @Nullable Map<String, Object> memory,
        @JsonProperty("being_drained") @Nullable Boolean isDrained,
        @JsonProperty("set_aside") @Nullable SetAsideSummary setAside,
        @JsonProperty("clock_offset_ms") @Nullable Long clockOffsetMillis)
        implements Named {
    /** Creates a view of a node whose clock offset is unknown. */
    public NodeView(
            String name,
            String type,
            boolean isRunning,
            List<String> partitions,
            @Nullable NodeFigures figures,
            @Nullable NodeRole role,
            @Nullable String zone,
            @Nullable String version,
            boolean isRaftLeader,
            boolean isPaused,
            int leaders,
            int mirrors,
            @Nullable CounterSet counters,
            @Nullable Map<String, Object> memory,
            @Nullable Boolean isDrained,
            @Nullable SetAsideSummary setAside) {
        this(
                name,
                type,
                isRunning,
                partitions,
                figures,
                role,
                zone,
                version,
                isRaftLeader,
                isPaused,
                leaders,
                mirrors,
                counters,
                memory,
                isDrained,
                setAside,
                null);
    }
}
