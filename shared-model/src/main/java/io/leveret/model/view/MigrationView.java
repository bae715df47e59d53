package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A migration in progress.
 *
 * @param source the HTTP API of the other cluster, without user and password
 * @param direction {@link #HERE} or {@link #BACK}
 * @param draining patterns of the queues that are being drained completely
 * @param startedAt when it started, in UTC
 * @param error why the other cluster is not responding, in which case counts and clients are missing
 * @param queues the progress of each queue
 * @param clients the clients still connected to the sending cluster
 * @param faults errors that prevented copying new definitions from the other cluster
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MigrationView(
        String source,
        String direction,
        List<String> draining,
        @JsonProperty("started_at") String startedAt,
        @Nullable String error,
        List<MovingQueue> queues,
        List<RemainingClient> clients,
        @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> faults) {
    public static final String HERE = "here";
    public static final String BACK = "back";

    /**
     * A queue that is being migrated.
     *
     * @param vhost the name of the vhost
     * @param name the queue's name
     * @param left the number of messages still in the sending cluster; null if unknown
     * @param perSecond the messages per second by which {@code left} is falling; absent if it is not
     * @param secondsLeft the estimated time until the source queue is empty
     * @param moved the number of messages moved since the queue's current leader started the transfer
     * @param state "waiting" for consumers, "moving", "blocked" by its target, "starting" or "error"
     * @param reason explains an error, a block or an unknown length
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record MovingQueue(
            String vhost,
            String name,
            @Nullable Long left,
            @JsonProperty("per_second") @Nullable Long perSecond,
            @JsonProperty("seconds_left") @Nullable Long secondsLeft,
            long moved,
            String state,
            @Nullable String reason) {}

    /**
     * A client that is still connected to the sending cluster.
     *
     * @param name its connection name or program name
     * @param address the client's address
     * @param user the connection's user
     * @param vhost the name of the vhost
     * @param protocol the connection's protocol
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record RemainingClient(@Nullable String name, String address, String user, String vhost, String protocol) {}
}
