package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A migration that is under way.
 *
 * @param source the HTTP API of the other cluster, without user and password
 * @param direction {@link #HERE} or {@link #BACK}
 * @param draining patterns of the queues whose messages are all taken
 * @param startedAt in UTC
 * @param error why the other cluster does not answer; then counts and clients are missing
 * @param clients who is still connected to the side that gives
 * @param faults why definitions that have appeared there do not follow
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
     * A queue on its way.
     *
     * @param left messages that are still at the side that gives; null when unknown
     * @param perSecond how fast their number falls; null when it does not
     * @param secondsLeft until the queue is empty there, at this speed
     * @param moved messages since the node that leads the queue began to move it
     * @param state {@code waiting} for consumers, {@code moving}, {@code blocked} by its target, {@code starting} or {@code error}
     * @param reason of an error, a block or an unknown length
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

    /** @param name the name that the client gave its connection, or its program */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record RemainingClient(@Nullable String name, String address, String user, String vhost, String protocol) {}
}
