package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Explains how one node evaluates a login, bypassing its cache. It contains no password or token. The steps are the
 * backends that were queried, in order. {@code user} is null if the login is refused.
 */
public record LoginExplanation(
        String node, List<Step> steps, @Nullable User user) {

    /**
     * The result of querying one backend.
     *
     * @param role {@code authentication} or {@code authorisation}
     * @param outcome {@code accepted}, {@code refused} or {@code unavailable}
     * @param notes the groups or scopes that were used or dropped, followed by the reason for any failure
     */
    public record Step(String backend, String role, String outcome, List<String> notes) {}

    /** The authenticated user. {@code expiresAt} is in milliseconds since the epoch, or null for no expiry. */
    public record User(
            String name,
            String backend,
            List<String> tags,
            @JsonProperty("expires_at") @Nullable Long expiresAt,
            List<Access> access) {}

    /**
     * The access decision for a vhost, or for the queue or exchange in the request.
     *
     * @param subject such as {@code vhost '/'} or {@code write to queue 'orders'}
     * @param outcome {@code allowed}, {@code refused} or {@code unavailable}
     * @param notes the permissions in a vhost, as patterns or scopes, and the queries sent to the backend
     */
    public record Access(String subject, String outcome, List<String> notes) {}
}
