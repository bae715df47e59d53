package io.leveret.node.control.view;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.model.definition.PolicyKey;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.broker.exchange.Exchange;
import io.leveret.node.broker.exchange.NearestBindingFinder;
import io.leveret.node.broker.exchange.RouteTrace;
import io.leveret.node.broker.exchange.RoutingInput;
import io.leveret.node.broker.message.CcHeaders;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.mqtt.TopicMapping;
import io.leveret.node.broker.vhost.ReplyAddress;
import io.leveret.node.control.http.Json;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Describes the exchanges and bindings of traced routes in an outline. Deterministic. Not thread-safe. */
final class RouteTraceDescriber {
    private final DefinitionsImage image;
    private final VhostName vhost;
    private final PolicyMatcherCache policies;
    private final RouteOutline outline;
    private final TopicMapping mqtt;
    private final NearestBindingFinder finder = new NearestBindingFinder();

    RouteTraceDescriber(
            DefinitionsImage image,
            VhostName vhost,
            PolicyMatcherCache policies,
            RouteOutline outline,
            TopicMapping mqtt) {
        this.image = image;
        this.vhost = vhost;
        this.policies = policies;
        this.outline = outline;
        this.mqtt = mqtt;
    }

    void describe(int depth, Message message, RouteTrace trace) {
        MessageProperties properties = MessageProperties.of(message);
        RoutingInput input = new RoutingInput(
                CcHeaders.routingKeys(message.routingKey(), properties), properties.headers(), properties);
        if (trace.visits().isEmpty()) {
            describeDefaultOrMissing(depth, message.exchange(), input);
        }
        Set<String> visited = new HashSet<>();
        outline.addEach(depth, trace.visits(), "exchange", visit -> {
            visited.add(visit.name());
            Exchange exchange = visit.exchange();
            if (exchange == null) {
                describeDefaultOrMissing(depth, visit.name(), input);
                return;
            }
            outline.add(depth, "exchange", "Exchange", RoutingGraph.exchange(visit.name()), describeType(exchange));
            outline.addEach(depth + 1, visit.bindings(), "matching binding", binding -> {
                boolean isLoop = binding.destination().kind() == Kind.EXCHANGE
                        && visited.contains(binding.destination().name());
                String hint = isLoop ? "already visited" : describeHiding(binding, message.routingKey());
                addBinding(depth + 1, true, exchange.matchingType(), binding, hint);
            });
            if (visit.isUnmatched()) {
                describeUnmatched(depth + 1, exchange, input, visited);
            }
        });
    }

    private static String describeType(Exchange exchange) {
        return exchange.matchingType() + (DelayQueue.isNeededBy(exchange.definition()) ? ", delays by x-delay" : "");
    }

    private void describeDefaultOrMissing(int depth, String name, RoutingInput input) {
        if (!name.isEmpty()) {
            outline.add(depth, "missing", "Exchange", RoutingGraph.exchange(name), "does not exist");
            return;
        }
        outline.add(depth, "exchange", "Exchange", RoutingGraph.exchange(name), "routes by queue name");
        Set<String> queues = image.queues(vhost).keySet();
        List<String> missing = input.routingKeys().stream()
                .distinct()
                .filter(key -> !queues.contains(key) && !ReplyAddress.isReserved(key))
                .toList();
        outline.addEach(
                depth + 1,
                missing,
                "missing queue",
                key -> outline.add(depth + 1, "missing", "Queue", RoutingGraph.queue(key), "does not exist"));
        if (!missing.isEmpty()) {
            ExchangeName source = new ExchangeName(vhost, name);
            Iterator<BindingDefinition> bindings = queues.stream()
                    .map(queue -> new BindingDefinition(source, RoutingGraph.queue(queue), queue, Map.of()))
                    .iterator();
            addNearest(depth + 1, "direct", bindings, new RoutingInput(missing, input.headers(), input.properties()));
        }
    }

    private void describeUnmatched(int depth, Exchange exchange, RoutingInput input, Set<String> visited) {
        outline.add(depth, "no_match", exchange.bindings().isEmpty() ? "No bindings" : "No binding matches", "");
        addNearest(depth + 1, exchange.matchingType(), exchange.bindings().iterator(), input);
        String alternate = exchange.alternate();
        if (alternate != null) {
            ExchangeDefinition definition = exchange.definition();
            String source = EffectiveSettings.of(definition, policies.forExchange(image, definition.name()))
                    .describeSource(PolicyKey.ALTERNATE_EXCHANGE);
            outline.add(
                    depth,
                    "alternate",
                    "Alternate exchange",
                    RoutingGraph.exchange(alternate),
                    "set by " + source + (visited.contains(alternate) ? " (already visited)" : ""));
        }
    }

    private void addNearest(int depth, String type, Iterator<BindingDefinition> bindings, RoutingInput input) {
        NearestBindingFinder.Result nearest = finder.find(type, bindings, input);
        nearest.misses().forEach(miss -> addBinding(depth, false, type, miss.binding(), miss.hint()));
        if (!nearest.isComplete()) {
            outline.addOmission(depth, "bindings that may be nearer, because there are too many to compare");
        }
    }

    private void addBinding(int depth, boolean isMatch, String type, BindingDefinition binding, String hint) {
        String condition = switch (type) {
            case "fanout" -> "any key";
            case "headers" -> Json.MAPPER.writeValueAsString(new TreeMap<>(binding.arguments()));
            case "x-consistent-hash" -> "chosen by hash, weight " + binding.bindingKey();
            case "topic" ->
                isSubscription(binding) ? describeSubscription(binding) : "key '" + binding.bindingKey() + "'";
            default -> "key '" + binding.bindingKey() + "'";
        };
        outline.add(
                depth,
                isMatch ? "binding" : "nearest",
                (isMatch ? "Binding to " : "Nearest, to ")
                        + (binding.destination().kind() == Kind.QUEUE ? "queue" : "exchange"),
                binding.destination(),
                condition + (hint.isEmpty() ? "" : " (" + (isSubscription(binding) ? inMqttTerms(hint) : hint) + ")"),
                binding.bindingKey());
    }

    private boolean isSubscription(BindingDefinition binding) {
        String queue = binding.destination().name();
        return binding.destination().kind() == Kind.QUEUE
                && binding.source().value().equals(mqtt.exchange())
                && (MqttQueueNames.isSubscription(queue) || MqttQueueNames.isShared(queue));
    }

    private String describeSubscription(BindingDefinition binding) {
        String queue = binding.destination().name();
        // A client's membership in a shared subscription has the key $share/GROUP/FILTER.
        String key = binding.bindingKey();
        int start = key.lastIndexOf('/') + 1;
        String filter = key.substring(0, start) + mqtt.toFilter(key.substring(start));
        if (!MqttQueueNames.isSubscription(queue)) {
            String group = queue.substring(MqttQueueNames.SHARED_PREFIX.length(), queue.indexOf('/'));
            return "shared MQTT subscription '$share/" + group + "/" + filter + "'";
        }
        int qosStart = queue.lastIndexOf("qos");
        return "MQTT client '" + queue.substring(MqttQueueNames.SUBSCRIPTION_PREFIX.length(), qosStart)
                + "' subscribes to '" + filter + "' with QoS " + queue.charAt(queue.length() - 1);
    }

    private String describeHiding(BindingDefinition binding, String routingKey) {
        return isSubscription(binding) && TopicMapping.isHidden(routingKey, binding.bindingKey())
                ? "not delivered, because a leading wildcard does not match a leading $"
                : "";
    }

    private static String inMqttTerms(String hint) {
        return hint.replace('*', '+').replace("word", "level");
    }
}
