package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A vhost that belongs to a pair of an active and a passive cluster.
 *
 * @param role {@link #ACTIVE}, {@link #PASSIVE}, or {@code yielding} while a switchover blocks the publishers of an active one
 * @param source the other cluster, without user and password
 * @param link null unless the vhost is passive
 * @param queues only in the answer for one passive vhost
 * @param followers the passive clusters that are in contact, or were lately; null if the vhost is passive
 * @param warning says that the vhost is active in the other cluster, too
 * @param setAside messages that the link has set aside on the running nodes, and that wait for an operator; null if there are none
 * @param promoted true if an operator has promoted the vhost, rather than a switchover; otherwise null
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
     * The replication link.
     *
     * @param node runs it; null if no node reports it
     * @param state {@code starting} until the copy is complete, {@code running}, or {@code terminated} while it fails
     * @param lagMillis what was confirmed earlier is here, and what was acked earlier is gone; null while the copy is not complete
     * @param waiting messages that are not copied yet; null when unknown
     * @param moved messages that the node has copied
     * @param switchover what a switchover that is under way waits for
     * @param switchoverError why the last one has failed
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

    /** The copy of one queue. @param messages in the active queue; null when unknown */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Copy(
            String name,
            @JsonProperty("lag_ms") @Nullable Long lagMillis,
            @Nullable Long messages,
            @JsonProperty("messages_waiting") @Nullable Long waiting,
            @Nullable String reason) {}

    /**
     * A passive cluster, as it has last reported to the active one.
     *
     * @param name of the cluster; empty if it runs release 1.0.0
     * @param state that of its {@link Link}, {@link #SILENT}, or {@code unknown} if it runs release 1.0.0
     * @param seenMillis the age of the report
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

    public StandbyView with(List<Follower> newFollowers, @Nullable String bothActiveWarning) {
        return new StandbyView(vhost, role, source, link, queues, newFollowers, bothActiveWarning, setAside, promoted);
    }

    /** A link that has no other reason names them. */
    public StandbyView withSetAside(long messages) {
        return messages == 0
                ? this
                : new StandbyView(vhost, role, source, link, queues, followers, warning, messages, promoted)
                        .withNotice(messages + (messages == 1 ? " message is" : " messages are") + " set aside");
    }

    /** The notice becomes the reason of a link that has no other. */
    public StandbyView withNotice(String notice) {
        Link updatedLink = link == null || link.reason != null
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
        return new StandbyView(vhost, role, source, updatedLink, queues, followers, warning, setAside, promoted);
    }
}
