package io.leveret.node.broker.schedule;

import static io.leveret.node.broker.schedule.Changes.VHOST;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PolicyMatcher;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Checks that no state between the first and the last one harms a client. Independent of the code that orders them. */
public final class TransitionChecker {
    private TransitionChecker() {}

    /** What a queue or exchange does: its policy, and the queues that its dead letters or unroutable messages reach. */
    private record Behaviour(Map<String, Object> policy, Set<String> targets) {}

    public static void check(List<DefinitionsImage> states, Flags flags) {
        DefinitionsImage last = states.get(states.size() - 1);
        Map<String, Behaviour> before = behaviours(states.get(0));
        Map<String, Behaviour> after = behaviours(last);
        for (DefinitionsImage state : states) {
            behaviours(state).forEach((object, now) -> {
                Behaviour old = before.get(object);
                // The order of a cycle that cannot form one command favours the existing objects.
                if (old != null || flags == Flags.ALL || (flags == Flags.RELEASE_1_3 && object.startsWith("queue "))) {
                    check(object, now, old, Objects.requireNonNull(after.get(object)));
                }
            });
            assertThat(state.permissions(VHOST))
                    .as("a permission never lacks the topic permission that restricts it")
                    .allMatch(permission -> state.topicPermission(permission.user(), VHOST, "amq.topic") != null);
            if (state.parameter(VHOST, ParameterDefinition.SHOVEL, "s") != null) {
                assertThat(state.queues(VHOST)).as("the queues of a shovel").containsKeys("q0", "q1");
            }
        }
    }

    private static void check(String object, Behaviour now, @Nullable Behaviour old, Behaviour last) {
        boolean isOld = old != null && now.policy.equals(old.policy);
        if (!isOld) {
            assertThat(now.policy)
                    .as("the policy of %s, which was %s", object, old)
                    .isEqualTo(last.policy);
        }
        if (!isOld || !old.policy.equals(last.policy)) {
            Set<String> missing = new HashSet<>((isOld ? old : last).targets);
            missing.removeAll(now.targets);
            assertThat(missing)
                    .as("missing targets of %s under %s", object, now.policy)
                    .isEmpty();
        }
    }

    private static Map<String, Behaviour> behaviours(DefinitionsImage image) {
        PolicyMatcher matcher = new PolicyMatcher(
                image.policies(VHOST).values(), image.operatorPolicies(VHOST).values());
        Map<String, Behaviour> behaviours = new TreeMap<>();
        for (QueueDefinition queue : image.queues(VHOST).values()) {
            Map<String, Object> policy = matcher.forQueue(queue).definition();
            Set<String> targets = new HashSet<>();
            route(
                    image,
                    matcher,
                    queue.arguments().getOrDefault("x-dead-letter-exchange", policy.get("dead-letter-exchange")),
                    queue.arguments().getOrDefault("x-dead-letter-routing-key", policy.get("dead-letter-routing-key")),
                    targets);
            behaviours.put("queue " + queue.name().value(), new Behaviour(policy, targets));
        }
        image.exchanges(VHOST).forEach((name, exchange) -> {
            Set<String> targets = new HashSet<>();
            route(image, matcher, alternate(exchange, matcher), null, targets);
            behaviours.put(
                    "exchange " + name, new Behaviour(matcher.forExchange(name).definition(), targets));
        });
        return behaviours;
    }

    /** Collects the exchanges and queues that a message with this key, or with any key, can reach. */
    private static void route(
            DefinitionsImage image,
            PolicyMatcher matcher,
            @Nullable Object name,
            @Nullable Object key,
            Set<String> reached) {
        ExchangeDefinition exchange =
                name == null ? null : image.exchanges(VHOST).get(name.toString());
        if (exchange == null || !reached.add("exchange " + name)) {
            return;
        }
        if (exchange.name().value().isEmpty()) {
            image.queues(VHOST).keySet().stream()
                    .filter(queue -> key == null || key.equals(queue))
                    .forEach(reached::add);
            return;
        }
        for (BindingDefinition binding : image.bindingsFrom(exchange.name())) {
            if (key != null && exchange.type().equals("direct") && !key.equals(binding.bindingKey())) {
                continue;
            }
            if (binding.destination().kind() == BindingDefinition.Kind.QUEUE) {
                reached.add(binding.destination().name());
            } else {
                route(image, matcher, binding.destination().name(), key, reached);
            }
        }
        route(image, matcher, alternate(exchange, matcher), key, reached);
    }

    private static @Nullable Object alternate(ExchangeDefinition exchange, PolicyMatcher matcher) {
        return exchange.arguments()
                .getOrDefault(
                        "alternate-exchange",
                        matcher.forExchange(exchange.name().value())
                                .definition()
                                .get("alternate-exchange"));
    }
}
