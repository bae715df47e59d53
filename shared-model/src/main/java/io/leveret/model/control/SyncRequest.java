package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/** Selects the queues whose mirrors to synchronise, by vhost and by their top or mirroring policy. Null matches any. */
public record SyncRequest(@Nullable String vhost, @Nullable String policy) {
    public static final SyncRequest ALL = new SyncRequest(null, null);

    public boolean includes(String queueVhost, @Nullable String queuePolicy) {
        return (vhost == null || vhost.equals(queueVhost)) && (policy == null || policy.equals(queuePolicy));
    }

    /** The sync result. {@code notStarted} counts queues whose leader is unresponsive or on an older release. */
    public record Result(
            long started, @JsonProperty("not_started") long notStarted) {}
}
