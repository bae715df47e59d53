package io.leveret.node.control.view;

import io.leveret.model.definition.DelayedRetry;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.view.RouteExplanation;
import io.leveret.node.broker.deadletter.DeadLetterConverter;
import io.leveret.node.broker.deadletter.DeadLetterTarget;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.broker.exchange.RouteTrace;
import io.leveret.node.broker.message.DelayHeader;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.mqtt.TopicMapping;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.core.QueueEvent.Reason;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.control.http.ControlApiException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Explains where one message would go, by running the vhost's router and the dead-letter conversion without sending
 * anything. Not thread-safe, and too slow for an event loop. {@link #MAX_COST} bounds its time and memory.
 */
public final class RouteExplainer {
    private static final int MAX_LISTED_QUEUES = 1_000;
    private static final int MAX_DEAD_LETTER_HOPS = 5;

    /** The total {@linkplain RouteTrace#cost cost} after which no further route is traced. */
    private static final long MAX_COST = 1_000_000;

    private static final List<PolicyKey> LIMIT_KEYS = List.of(
            PolicyKey.MESSAGE_TTL,
            PolicyKey.MAX_LENGTH,
            PolicyKey.MAX_LENGTH_BYTES,
            PolicyKey.OVERFLOW,
            PolicyKey.DELIVERY_LIMIT,
            PolicyKey.MESSAGE_DEDUPLICATION);
    private static final List<PolicyKey> DEAD_LETTER_KEYS = List.of(
            PolicyKey.DEAD_LETTER_EXCHANGE,
            PolicyKey.DEAD_LETTER_ROUTING_KEY,
            PolicyKey.DEAD_LETTER_STRATEGY,
            PolicyKey.DEAD_LETTER_REASONS);

    private final VirtualHost vhost;
    private final DefinitionsImage image;
    private final PolicyMatcherCache policies = new PolicyMatcherCache();
    private final RouteOutline outline = new RouteOutline();
    private final RouteTraceDescriber describer;
    private long cost;

    /** One pass through the router, with the queues that are not internal, and those of delayed-message exchanges. */
    private record Route(
            RouteTrace trace, RoutedMessage routed, List<QueueDefinition> queues, List<QueueDefinition> delayQueues) {}

    public RouteExplainer(VirtualHost vhost, DefinitionsImage image, TopicMapping mqtt) {
        this.vhost = vhost;
        this.image = image;
        this.describer = new RouteTraceDescriber(image, vhost.name(), policies, outline, mqtt);
    }

    /**
     * Explains a message with valid headers. May be called only once.
     *
     * @param topic the MQTT topic from which the routing key is derived, or null
     */
    public RouteExplanation explain(Message message, @Nullable String topic, List<String> warnings) {
        if (topic != null) {
            outline.add(
                    0,
                    "mqtt_topic",
                    "MQTT topic",
                    "'" + topic + "' has the routing key '" + message.routingKey() + "'");
        }
        Route route = trace(message);
        Set<String> queues = finalQueues(route);
        describer.describe(0, message, route.trace);
        describeDestinations(0, 0, route, queue -> false);
        boolean isReply = !route.routed.replies().isEmpty();
        if (isReply) {
            outline.add(0, "reply", "Direct reply-to", "delivered if the requester's channel is still open");
        } else if (route.routed.queues().isEmpty()) {
            outline.add(
                    0,
                    "unroutable",
                    "Unroutable",
                    topic == null
                            ? "discarded, or returned if it is published as mandatory"
                            : "no subscription matches");
        }
        String reached = queues.isEmpty() ? "no queue" : RouteOutline.count(queues.size(), "queue");
        return new RouteExplanation(
                "The message would reach " + (isReply ? "a direct reply-to address and " : "") + reached + ".",
                warnings,
                queues.stream().limit(MAX_LISTED_QUEUES).toList(),
                queues.size(),
                outline.steps(),
                outline.isTruncated());
    }

    /** Returns every queue that has the message once all delays are over, regardless of the outline's limits. */
    private Set<String> finalQueues(Route route) {
        Set<String> names = new LinkedHashSet<>();
        route.queues.forEach(queue -> names.add(queue.name().value()));
        for (QueueDefinition delayQueue : route.delayQueues) {
            if (cost > MAX_COST) {
                throw ControlApiException.badRequest(
                        "the route has too many bindings. Explain its delayed-message exchanges one by one");
            }
            DeadLetterTarget target = Objects.requireNonNull(targetOf(delayQueue));
            Message due = DeadLetterConverter.preview(route.routed.message(), delayQueue.name(), Reason.EXPIRED, target)
                    .message();
            names.addAll(finalQueues(trace(due)));
        }
        return names;
    }

    private Route trace(Message message) {
        RouteTrace trace = new RouteTrace();
        RoutedMessage routed;
        try {
            routed = vhost.traceRoute(message, image, trace);
        } catch (BrokerException e) {
            routed = new RoutedMessage(message, List.of()); // the exchange does not exist
        }
        cost += trace.cost();
        Route route = new Route(trace, routed, new ArrayList<>(), new ArrayList<>());
        for (QueueHandle handle : routed.queues()) {
            QueueDefinition queue = image.queue(handle.name());
            if (queue != null) {
                (DelayQueue.isDelayQueue(queue) ? route.delayQueues : route.queues).add(queue);
            }
        }
        return route;
    }

    private @Nullable DeadLetterTarget targetOf(QueueDefinition queue) {
        return DeadLetterTarget.of(queue, policies.forQueue(image, queue));
    }

    /** @param hops how often the message has been dead-lettered on its way here */
    private void describeDestinations(int depth, int hops, Route route, Predicate<String> closesCycle) {
        Message message = route.routed.message();
        outline.addEach(depth, route.queues, "queue", queue -> {
            String name = queue.name().value();
            if (closesCycle.test(name)) {
                outline.add(depth, "cycle", "Skips queue", RoutingGraph.queue(name), "a cycle without a rejection");
            } else {
                describeQueue(depth, hops, queue, message);
            }
        });
        outline.addEach(depth, route.delayQueues, "delay", queue -> {
            long millis = DelayHeader.millis(MessageProperties.of(message).headers());
            outline.add(
                    depth,
                    "delayed",
                    "Waits in exchange",
                    RoutingGraph.exchange(DelayQueue.exchangeOf(queue.name()).value()),
                    "routed again after " + millis + " ms");
            describeDeadLetter(depth + 1, hops, queue, message, Reason.EXPIRED);
        });
    }

    private void describeQueue(int depth, int hops, QueueDefinition queue, Message message) {
        EffectivePolicy policy = policies.forQueue(image, queue);
        EffectiveSettings values = EffectiveSettings.of(queue, policy);
        QueueSettings settings = QueueSettings.of(queue, policy.definition());
        outline.add(depth, "queue", "Queue", RoutingGraph.queue(queue.name().value()), describe(values, LIMIT_KEYS));
        if (hops == 0 && settings.retry() != null) {
            outline.add(
                    depth + 1,
                    "retry",
                    "If requeued",
                    "delayed retry for " + DelayedRetry.describe(queue.arguments(), policy.definition()) + ", set by "
                            + values.describeSource(PolicyKey.DELAYED_RETRY_TYPE));
        }
        int previous = -1;
        for (Reason reason : reasonsToFollow(settings, hops)) {
            previous = outline.addDeadLetter(
                    depth + 1,
                    DeadLetterConverter.reasonName(reason),
                    describe(values, DEAD_LETTER_KEYS),
                    previous,
                    () -> describeDeadLetter(depth + 2, hops + 1, queue, message, reason));
        }
    }

    /** A dead letter is followed further only through queues with a TTL, which it leaves without a consumer. */
    private static List<Reason> reasonsToFollow(QueueSettings settings, int hops) {
        if (hops > 0) {
            return settings.messageTtlMillis() == QueueSettings.UNLIMITED ? List.of() : List.of(Reason.EXPIRED);
        }
        List<Reason> reasons = new ArrayList<>(List.of(Reason.REJECTED));
        if (settings.deliveryLimit() != QueueSettings.NOT_COUNTED
                && settings.deliveryLimit() != QueueSettings.UNLIMITED) {
            reasons.add(Reason.DELIVERY_LIMIT);
        }
        reasons.add(Reason.EXPIRED);
        if (!settings.allows(QueueSettings.UNLIMITED, QueueSettings.UNLIMITED)
                && (!settings.mayRefusePublishes() || settings.isDeadLetteringRefused())) {
            reasons.add(Reason.OVERFLOW);
        }
        return reasons;
    }

    private void describeDeadLetter(int depth, int hops, QueueDefinition queue, Message message, Reason reason) {
        DeadLetterTarget target = targetOf(queue);
        if (target == null) {
            outline.add(depth, "discarded", "Discarded", "the queue has no dead-letter exchange");
            return;
        } else if (!reason.isAmong(
                QueueSettings.of(queue, policies.forQueue(image, queue).definition())
                        .deadLetterReasons())) {
            outline.add(depth, "discarded", "Discarded", "dead-letter-reasons does not include this reason");
            return;
        } else if (hops > MAX_DEAD_LETTER_HOPS || cost > MAX_COST || outline.isFull()) {
            outline.addOmission(depth, "the rest of this route, which is too long or has too many bindings");
            return;
        }
        DeadLetterConverter.Preview letter = DeadLetterConverter.preview(message, queue.name(), reason, target);
        Route route = trace(letter.message());
        describer.describe(depth, letter.message(), route.trace);
        describeDestinations(depth, hops, route, letter.closesCycle());
        if (route.routed.queues().stream().map(handle -> handle.name().value()).allMatch(letter.closesCycle())) {
            if (target.isAtLeastOnce()) {
                outline.add(depth, "pending", "Pending", "kept until it can reach a queue");
            } else {
                outline.add(depth, "discarded", "Discarded", "it reaches no queue");
            }
        }
    }

    /** Lists the keys that are set, grouped by the policy or the arguments that provide them. */
    private static String describe(EffectiveSettings settings, List<PolicyKey> keys) {
        Map<String, StringJoiner> bySource = new LinkedHashMap<>();
        for (PolicyKey key : keys) {
            Object value = settings.values().get(key);
            if (value != null) {
                bySource.computeIfAbsent(
                                settings.describeSource(key), source -> new StringJoiner(", ", "", " (" + source + ")"))
                        .add(key.key() + " " + (value instanceof String ? "'" + value + "'" : value));
            }
        }
        return bySource.values().stream().map(StringJoiner::toString).collect(Collectors.joining(", "));
    }
}
