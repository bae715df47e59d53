package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * The login attempts at a node.
 *
 * @param address the client's address; absent in the totals of a protocol
 * @param user the user name; absent in the totals of a protocol
 * @param protocol the protocol, such as {@code amqp091} or {@code http}
 * @param attempts the number of attempts
 * @param failed the number of failed attempts
 * @param succeeded the number of successful attempts
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record LoginAttemptsView(
        @JsonProperty("remote_address") @Nullable String address,
        @JsonProperty("username") @Nullable String user,
        String protocol,
        @JsonProperty("auth_attempts") long attempts,
        @JsonProperty("auth_attempts_failed") long failed,
        @JsonProperty("auth_attempts_succeeded") long succeeded) {}
