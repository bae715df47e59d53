package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A federation link, with RabbitMQ's fields and some Leveret extensions.
 *
 * @param node the node that runs the link; null if none does
 * @param exchange the local exchange; null for a queue link
 * @param upstreamExchange the upstream exchange of an exchange link
 * @param queue the local queue; null for an exchange link
 * @param upstreamQueue the upstream queue of a queue link
 * @param consumerTag the tag with which it consumes from the upstream
 * @param type {@code exchange} or {@code queue}
 * @param vhost the name of the vhost
 * @param upstream the name of the upstream
 * @param id identifies the link with 8 hexadecimal digits
 * @param status {@code starting}, {@code running}, or {@code error} after a failure
 * @param error why the link is not running
 * @param uri the upstream's URI without a password; empty if the link's definition is unusable
 * @param timestamp when the status last changed, in UTC
 * @param isIdle Leveret extension: no consumer of the queue is waiting for messages, so the link pulls none
 * @param moved Leveret extension: the number of messages that this node has moved
 * @param movedAt Leveret extension: when the last message was moved, in UTC
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record FederationLinkView(
        @Nullable String node,
        @Nullable String exchange,
        @JsonProperty("upstream_exchange") @Nullable String upstreamExchange,
        @Nullable String queue,
        @JsonProperty("upstream_queue") @Nullable String upstreamQueue,
        @JsonProperty("consumer_tag") @Nullable String consumerTag,
        String type,
        String vhost,
        String upstream,
        String id,
        String status,
        @Nullable String error,
        String uri,
        @Nullable String timestamp,
        @JsonProperty("idle") @Nullable Boolean isIdle,
        @JsonProperty("messages_moved") @Nullable Long moved,
        @JsonProperty("last_moved_at") @Nullable String movedAt)
        implements VhostScoped {

    /** Emulates RabbitMQ's {@code local_channel}, where Telegraf reads throughput. Both counters are {@code moved}. */
    @JsonAnyGetter
    Map<String, Object> localChannel() {
        return moved == null
                ? Map.of()
                : Map.of("local_channel", Map.of("message_stats", Map.of("publish", moved, "confirm", moved)));
    }
}
