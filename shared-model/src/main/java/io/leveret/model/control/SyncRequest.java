package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * Selects among the queues that have an unsynchronised mirror.
 *
 * @param vhost null for all
 * @param policy the policy that applies to them; null for any
 */
public record SyncRequest(@Nullable String vhost, @Nullable String policy) {
    public static final SyncRequest ALL = new SyncRequest(null, null);

    public boolean includes(String queueVhost, @Nullable String queuePolicy) {
        return (vhost == null || vhost.equals(queueVhost)) && (policy == null || policy.equals(queuePolicy));
    }

    /** @param notStarted queues whose leader did not respond, or runs an earlier release */
    public record Result(
            long started, @JsonProperty("not_started") long notStarted) {}
}
