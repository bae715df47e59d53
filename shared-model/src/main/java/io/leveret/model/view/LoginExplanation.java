package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one node makes of a login, past its cache. It contains no password or token.
 *
 * @param steps the backends that were asked, in order
 * @param user null if the login is refused
 */
public record LoginExplanation(
        String node, List<Step> steps, @Nullable User user) {

    /**
     * @param role {@code authentication} or {@code authorisation}
     * @param outcome {@code accepted}, {@code refused} or {@code unavailable}
     * @param notes the groups or scopes that were used and dropped, and last the reason of a failure
     */
    public record Step(String backend, String role, String outcome, List<String> notes) {}

    /** @param expiresAt in milliseconds since the epoch; null for never */
    public record User(
            String name,
            String backend,
            List<String> tags,
            @JsonProperty("expires_at") @Nullable Long expiresAt,
            List<Access> access) {}

    /**
     * The answer for a vhost, or for the queue or exchange in the request.
     *
     * @param subject such as {@code vhost '/'} or {@code write to queue 'orders'}
     * @param outcome {@code allowed}, {@code refused} or {@code unavailable}
     * @param notes the rights in a vhost, as patterns or scopes, and what the backend was asked
     */
    public record Access(String subject, String outcome, List<String> notes) {}
}
