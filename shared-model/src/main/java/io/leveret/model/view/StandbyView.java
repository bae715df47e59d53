package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A vhost that is replicated between an active and a passive cluster.
 *
 * @param vhost the name of the vhost
 * @param role {@link #ACTIVE}, {@link #PASSIVE}, or {@code yielding} while a switchover blocks its publishers
 * @param source the URIs of the other cluster, without user and password
 * @param link the connection to the active cluster; absent unless the vhost is passive
 * @param queues the copy of each queue; only in the response for a single passive vhost
 * @param followers the passive clusters that are or were recently in contact; null if the vhost is passive
 * @param warning set if the vhost is also active in the other cluster
 * @param setAside the number of messages that replication has set aside (quarantined) on running nodes; null if none
 * @param promoted true if the vhost became active by a failover rather than a planned switchover; otherwise null
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record StandbyView(
        String vhost,
        String role,
        List<String> source,
        @Nullable Link link,
        @Nullable List<Copy> queues,
        @Nullable List<Follower> followers,
        @Nullable String warning,
        @JsonProperty("messages_set_aside") @Nullable Long setAside,
        @Nullable Boolean promoted) {
    public static final String ACTIVE = "active";
    public static final String PASSIVE = "passive";

    public StandbyView(
            String vhost, String role, List<String> source, @Nullable Link link, @Nullable List<Copy> queues) {
        this(vhost, role, source, link, queues, null, null, null, null);
    }

    /**
     * The connection over which the passive cluster replicates from the active one.
     *
     * @param node the node that runs the link; null if no node reports it
     * @param state {@code starting} until the copy is complete, {@code running}, or {@code terminated} while it is
     *     failing
     * @param lagMillis all confirms and acks older than this have been replicated; null until the copy is complete
     * @param waiting the number of messages not yet copied; null if unknown
     * @param moved the number of messages that the node has copied
     * @param reason why the link is failing, or a notice for the operator
     * @param switchover what the switchover in progress is waiting for
     * @param switchoverError why the last switchover failed
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Link(
            @Nullable String node,
            String state,
            @JsonProperty("lag_ms") @Nullable Long lagMillis,
            @JsonProperty("messages_waiting") @Nullable Long waiting,
            @JsonProperty("messages_moved") long moved,
            @Nullable String reason,
            @Nullable String switchover,
            @JsonProperty("switchover_error") @Nullable String switchoverError) {
        public static final String STARTING = "starting";
        public static final String RUNNING = "running";
        public static final String TERMINATED = "terminated";
    }

    /**
     * The passive copy of one queue.
     *
     * @param name the queue's name
     * @param lagMillis the replication lag in milliseconds; absent until the copy is complete
     * @param messages the length of the active queue; absent if unknown
     * @param waiting the number of messages not yet copied; absent if unknown
     * @param reason what holds up the copy, if anything
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Copy(
            String name,
            @JsonProperty("lag_ms") @Nullable Long lagMillis,
            @Nullable Long messages,
            @JsonProperty("messages_waiting") @Nullable Long waiting,
            @Nullable String reason) {}

    /**
     * The latest status that a passive cluster reported to the active one.
     *
     * @param name the cluster's name; empty if it runs release 1.0.0
     * @param state the state of its link, {@link #SILENT}, or {@code unknown} if it runs release 1.0.0
     * @param lagMillis its replication lag in milliseconds, if known
     * @param seenMillis the age of the report
     * @param reason the problem that it reported, if any
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Follower(
            String name,
            String state,
            @JsonProperty("lag_ms") @Nullable Long lagMillis,
            @JsonProperty("last_seen_ms") long seenMillis,
            @Nullable String reason) {
        public static final String SILENT = "silent";
    }

    public StandbyView withoutQueues() {
        return new StandbyView(vhost, role, source, link, null, followers, warning, setAside, promoted);
    }

    public StandbyView with(List<Follower> newFollowers, @Nullable String newWarning) {
        return new StandbyView(vhost, role, source, link, queues, newFollowers, newWarning, setAside, promoted);
    }

    /** Returns a copy with the number of set-aside messages, which is also shown via {@link #withNotice}. */
    public StandbyView withSetAside(long messages) {
        return messages == 0
                ? this
                : new StandbyView(vhost, role, source, link, queues, followers, warning, messages, promoted)
                        .withNotice(messages + (messages == 1 ? " message is" : " messages are") + " set aside");
    }

    /** Returns a copy with {@code notice} in the replication link's {@code reason} field, unless that is set. */
    public StandbyView withNotice(String notice) {
        Link newLink = link == null || link.reason != null
                ? link
                : new Link(
                        link.node,
                        link.state,
                        link.lagMillis,
                        link.waiting,
                        link.moved,
                        notice,
                        link.switchover,
                        link.switchoverError);
        return new StandbyView(vhost, role, source, newLink, queues, followers, warning, setAside, promoted);
    }
}
