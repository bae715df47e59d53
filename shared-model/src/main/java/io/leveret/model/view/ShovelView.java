package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * A shovel, with RabbitMQ's fields. Those from {@code reason} on are Leveret extensions.
 *
 * @param node the node that runs it; null when none does
 * @param timestamp when the state last changed, in UTC
 * @param name the shovel's name
 * @param vhost the name of the vhost
 * @param type {@code dynamic}, or {@code static} when it comes from the configuration of a node
 * @param state {@code starting}, {@code running}, {@code terminated} after a failure, or {@code paused}
 * @param sourceUri the source's URI, without a password
 * @param sourceProtocol the source's protocol, such as {@code amqp091}
 * @param targetProtocol the destination's protocol, such as {@code amqp091}
 * @param targetUri the destination's URI, without a password
 * @param sourceQueue the queue that it consumes from
 * @param sourceExchange the exchange that it consumes from
 * @param sourceKey the key with which it binds to the source exchange
 * @param targetQueue the queue that it publishes to
 * @param targetExchange the exchange that it publishes to
 * @param targetKey the routing key that it publishes with
 * @param blockedStatus {@code running}, or {@code blocked} while the target accepts no publishes; null if not running
 * @param reason why it is not running
 * @param moved the number of messages that this node has moved
 * @param movedAt when the last message was moved, in UTC
 * @param unroutable the number of messages that the target routed to no queue
 * @param waiting for a shovel that replicates to a passive cluster, the number of messages not yet moved
 * @param lagSeconds for a shovel that replicates to a passive cluster, the time since it was last fully caught up
 * @param definedIn the file and the node of a static shovel; null for a dynamic one
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ShovelView(
        @Nullable String node,
        @Nullable String timestamp,
        String name,
        String vhost,
        String type,
        String state,
        @JsonProperty("src_uri") @Nullable String sourceUri,
        @JsonProperty("src_protocol") @Nullable String sourceProtocol,
        @JsonProperty("dest_protocol") @Nullable String targetProtocol,
        @JsonProperty("dest_uri") @Nullable String targetUri,
        @JsonProperty("src_queue") @Nullable String sourceQueue,
        @JsonProperty("src_exchange") @Nullable String sourceExchange,
        @JsonProperty("src_exchange_key") @Nullable String sourceKey,
        @JsonProperty("dest_queue") @Nullable String targetQueue,
        @JsonProperty("dest_exchange") @Nullable String targetExchange,
        @JsonProperty("dest_exchange_key") @Nullable String targetKey,
        @JsonProperty("blocked_status") @Nullable String blockedStatus,
        @Nullable String reason,
        @JsonProperty("messages_moved") @Nullable Long moved,
        @JsonProperty("last_moved_at") @Nullable String movedAt,
        @JsonProperty("messages_unroutable") @Nullable Long unroutable,
        @JsonProperty("messages_waiting") @Nullable Long waiting,
        @JsonProperty("lag_seconds") @Nullable Long lagSeconds,
        @JsonProperty("defined_in") @Nullable String definedIn)
        implements Named, VhostScoped {}
