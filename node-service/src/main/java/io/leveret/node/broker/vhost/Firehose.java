package io.leveret.node.broker.vhost;

import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.message.CcHeaders;
import io.leveret.node.broker.message.FieldTableException;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * While tracing is on, copies each message published or delivered in a vhost to {@code amq.rabbitmq.trace}, with the
 * routing key {@code publish.}exchange or {@code deliver.}queue, and descriptive headers. Thread-safe.
 */
public final class Firehose {
    private static final String EXCHANGE = "amq.rabbitmq.trace";

    private final String node;
    private final VhostName vhost;
    private final Definitions definitions;
    private final Consumer<Message> publisher;

    Firehose(String node, VhostName vhost, Definitions definitions, Consumer<Message> publisher) {
        this.node = node;
        this.vhost = vhost;
        this.definitions = definitions;
        this.publisher = publisher;
    }

    /** Identifies the traced client. The channel is 0 for an HTTP request, a shovel or a federation link. */
    public record TraceContext(String connection, int channel, String user) {}

    /** Whether tracing is on. Cheap enough to call for every message. */
    public boolean isEnabled() {
        return definitions.image().vhostSettings(vhost).isTraced();
    }

    /** Traces a publish. As in RabbitMQ, direct reply-to addresses are listed among the routed queues. */
    void tracePublish(TraceContext context, RoutedMessage routed) {
        Message message = routed.message();
        Map<String, Object> headers = headers(context, message);
        Stream<String> queues =
                routed.queues().stream().map(handle -> handle.name().value());
        headers.put(
                "routed_queues",
                Stream.concat(queues, routed.replies().stream().map(ReplyAddress::name))
                        .toList());
        trace(message, "publish." + message.exchange(), headers);
    }

    /** Detects a trace message by its headers, because a shovel may have changed its exchange. */
    static boolean isTrace(Message message) {
        return MessageProperties.of(message)
                .headers()
                .keySet()
                .containsAll(List.of("exchange_name", "routing_keys", "vhost", "channel"));
    }

    /** Traces a delivery from the given queue. */
    public void traceDelivery(TraceContext context, Message message, String queue, boolean isRedelivered) {
        Map<String, Object> headers = headers(context, message);
        headers.put("redelivered", isRedelivered ? 1 : 0);
        trace(message, "deliver." + queue, headers);
    }

    private Map<String, Object> headers(TraceContext context, Message message) {
        Map<String, Object> headers = new LinkedHashMap<>();
        headers.put("exchange_name", message.exchange());
        MessageProperties properties = MessageProperties.of(CcHeaders.withoutBcc(message));
        headers.put("routing_keys", CcHeaders.routingKeys(message.routingKey(), properties));
        headers.put("properties", properties.fields());
        headers.put("node", node);
        headers.put("vhost", vhost.value());
        headers.put("connection", context.connection);
        headers.put("channel", context.channel);
        headers.put("user", context.user);
        return headers;
    }

    private void trace(Message message, String routingKey, Map<String, Object> headers) {
        // The traces themselves are not traced.
        if (!message.exchange().equals(EXCHANGE)) {
            byte[] properties = encodeHeaders(headers);
            publisher.accept(new Message(EXCHANGE, truncate(routingKey), properties, message.body(), false));
        }
    }

    /** Encodes the trace headers. Omits the message's properties if embedding them exceeds the nesting limit. */
    private static byte[] encodeHeaders(Map<String, Object> headers) {
        try {
            return MessageProperties.builder().headers(headers).toBytes();
        } catch (FieldTableException e) {
            headers.put("properties", Map.of());
            return MessageProperties.builder().headers(headers).toBytes();
        }
    }

    /** Truncates the routing key to the AMQP limit of 255 bytes, which a prefixed name may exceed. */
    private static String truncate(String routingKey) {
        String key = routingKey;
        while (!ShortString.fits(key)) {
            key = key.substring(0, key.offsetByCodePoints(key.length(), -1));
        }
        return key;
    }
}
