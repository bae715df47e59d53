package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A federation link, with the fields that RabbitMQ gives, and some more.
 *
 * @param node the node that runs it; null when none does
 * @param exchange the exchange here; null for a queue
 * @param queue the queue here; null for an exchange
 * @param type {@code exchange} or {@code queue}
 * @param id 8 hexadecimal digits
 * @param status {@code starting}, {@code running}, or {@code error} after a failure
 * @param error why it does not run
 * @param uri without a password; empty when the link cannot be planned
 * @param timestamp when the status began, in UTC
 * @param isIdle Leveret's addition: no consumer of the queue waits for messages, so the link takes none
 * @param moved Leveret's addition: the messages that this node has moved
 * @param movedAt Leveret's addition: when the last message was moved, in UTC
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
        @JsonProperty("last_moved_at") @Nullable String movedAt) {

    /** A link has no channel. Telegraf reads its throughput here, so both counters are the moved messages. */
    @JsonAnyGetter
    Map<String, Object> localChannel() {
        return moved == null
                ? Map.of()
                : Map.of("local_channel", Map.of("message_stats", Map.of("publish", moved, "confirm", moved)));
    }
}
