package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/** Login attempt counters of a node, for {@code amqp091} or {@code http}. Protocol totals have no address or user. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record LoginAttemptsView(
        @JsonProperty("remote_address") @Nullable String address,
        @JsonProperty("username") @Nullable String user,
        String protocol,
        @JsonProperty("auth_attempts") long attempts,
        @JsonProperty("auth_attempts_failed") long failed,
        @JsonProperty("auth_attempts_succeeded") long succeeded) {}
