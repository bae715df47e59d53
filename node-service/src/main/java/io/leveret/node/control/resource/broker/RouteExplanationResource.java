package io.leveret.node.control.resource.broker;

import io.leveret.model.ExchangeName;
import io.leveret.model.ShortString;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.message.CcHeaders;
import io.leveret.node.broker.message.Expiration;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.mqtt.TopicMapping;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.view.JsonProperties;
import io.leveret.node.control.view.RouteExplainer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Explains the route of a message. Like the listings of exchanges, bindings, queues and policies, whose content it
 * shows, it needs only access to the vhost. Thread-safe.
 */
public final class RouteExplanationResource {
    /** Each key of CC and BCC is a separate search, which a user without the write permission can start here. */
    private static final int MAX_ROUTING_KEYS = 32;

    private final ResourceContext resources;
    private final Supplier<VirtualHosts> vhosts;
    private final Supplier<TopicMapping> mqtt;

    public RouteExplanationResource(
            ResourceContext resources, Supplier<VirtualHosts> vhosts, Supplier<TopicMapping> mqtt) {
        this.resources = resources;
        this.vhosts = vhosts;
        this.mqtt = mqtt;
    }

    public void addTo(Routes routes) {
        routes.add(ExchangeOperations.EXPLAIN_ROUTE, this::explain);
    }

    private HandlerResponse explain(ControlRequest request) {
        TopicMapping mapping = mqtt.get();
        String topic = parseTopic(request, mapping);
        ExchangeName name = parseName(request);
        if (topic != null && name.value().isEmpty()) {
            name = new ExchangeName(name.vhost(), mapping.exchange());
        }
        DefinitionsImage image = resources.cluster().image().definitions();
        VirtualHost vhost = vhosts.get().find(name.vhost());
        ExchangeDefinition exchange = image.exchange(name);
        if (vhost == null || exchange == null) {
            throw notFound(vhost == null ? "no vhost '" + name.vhost() + "'" : "no exchange " + name);
        }
        List<String> warnings = new ArrayList<>();
        if (exchange.isInternal()) {
            warnings.add("The exchange is internal, so clients cannot publish to it.");
        }
        if (!resources.store().hasMajority()) {
            warnings.add("The node has no majority, so its definitions may be out of date.");
        }
        if (topic != null && !mapping.isEnabled()) {
            warnings.add("MQTT is disabled on the node that responded, so it assumes the default MQTT settings.");
        }
        if (topic != null && !name.value().equals(mapping.exchange())) {
            warnings.add("MQTT clients publish to exchange '" + mapping.exchange() + "', not to this one.");
        }
        String key = topic == null ? MessageResource.parseRoutingKey(request) : mapping.toRoutingKey(topic);
        return HandlerResponse.ok(
                new RouteExplainer(vhost, image, mapping).explain(parseMessage(request, name, key), topic, warnings));
    }

    /** Returns the MQTT topic, or null if the request has none. Refuses what the node would refuse in a publish. */
    private static @Nullable String parseTopic(ControlRequest request, TopicMapping mapping) {
        if (!request.json().hasNonNull("mqtt_topic")) {
            return null;
        } else if (request.json().hasNonNull("routing_key")) {
            throw ControlApiException.badRequest("give either a routing key or an MQTT topic");
        }
        String topic = request.json().path("mqtt_topic").asString("");
        String error = mapping.validateTopic(topic);
        if (error != null) {
            throw ControlApiException.badRequest(error);
        }
        return topic;
    }

    private static ExchangeName parseName(ControlRequest request) {
        try {
            return ExchangeResource.name(request);
        } catch (ControlApiException e) {
            throw e.status() == 404 ? notFound("no vhost or exchange can have this name") : e;
        }
    }

    /** Callers take the generic 404 to mean that the node runs an earlier release. */
    private static ControlApiException notFound(String reason) {
        return new ControlApiException(404, "not_found", reason);
    }

    private static Message parseMessage(ControlRequest request, ExchangeName exchange, String key) {
        byte[] header = MessageResource.parseProperties(request.json());
        MessageProperties properties = MessageProperties.of(header);
        String error = CcHeaders.validate(properties.headers()).orElse(Expiration.validate(properties));
        if (error != null) {
            throw ControlApiException.badRequest(error);
        }
        List<String> keys = CcHeaders.routingKeys(key, properties);
        if (keys.size() > MAX_ROUTING_KEYS || !keys.stream().allMatch(ShortString::fits)) {
            throw ControlApiException.badRequest("at most " + MAX_ROUTING_KEYS
                    + " routing keys of 255 bytes can be explained, including CC and BCC");
        }
        return new Message(exchange.value(), key, header, new byte[0], JsonProperties.isPersistent(header));
    }
}
