package io.leveret.model.view;

import io.leveret.model.RabbitMq;
import io.leveret.model.definition.PolicyKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds what RabbitMQ 3.13.7 would refuse or ignore in exported definitions. Deterministic. */
public final class RabbitMqCompatibility {
    /** The policy keys of that release with its bundled plugins. Any key that Leveret adds is therefore reported. */
    private static final Set<String> KEYS = Set.of("""
            alternate-exchange consumer-timeout dead-letter-exchange dead-letter-routing-key dead-letter-strategy
            delivery-limit expires federation-upstream federation-upstream-pattern federation-upstream-set ha-mode
            ha-params ha-promote-on-failure ha-promote-on-shutdown ha-sync-batch-size ha-sync-mode initial-cluster-size
            max-age max-in-memory-bytes max-in-memory-length max-length max-length-bytes message-ttl overflow
            queue-leader-locator queue-master-locator queue-mode queue-version stream-filter-size-bytes
            stream-max-segment-size-bytes target-group-size""".split("\\s", -1));

    private RabbitMqCompatibility() {}

    /** Returns a sentence for each policy, shovel and queue that RabbitMQ cannot take as it is. */
    public static List<String> check(DefinitionsView definitions) {
        List<String> findings = new ArrayList<>();
        for (PolicyView policy : definitions.policies()) {
            checkPolicy(describe("policy", policy.name(), policy.vhost()), policy.definition(), findings);
        }
        for (ParameterView parameter : definitions.parameters()) {
            Map<?, ?> value = parameter.value() instanceof Map<?, ?> map ? map : Map.of();
            if (parameter.component().equals("operator_policy") && value.get("definition") instanceof Map<?, ?> keys) {
                checkPolicy(describe("operator policy", parameter.name(), parameter.vhost()), keys, findings);
            } else if ("local".equals(value.get("src-protocol")) || "local".equals(value.get("dest-protocol"))) {
                findings.add(describe("shovel", parameter.name(), parameter.vhost())
                        + " refuses the protocol local. Use amqp091.");
            }
        }
        for (DefinitionsView.ExportedQueue queue : definitions.queues()) {
            String unknown = queue.arguments().keySet().stream()
                    .filter(RabbitMqCompatibility::isExtension)
                    .sorted()
                    .collect(Collectors.joining(", "));
            if (!unknown.isEmpty()) {
                findings.add(describe("queue", queue.name(), queue.vhost()) + " ignores " + unknown + ".");
            }
        }
        return findings;
    }

    private static boolean isExtension(String argument) {
        PolicyKey key = PolicyKey.ofArgument(argument);
        return key != null && !key.has(PolicyKey.Trait.ARGUMENT_ONLY) && !KEYS.contains(key.key());
    }

    private static void checkPolicy(String subject, Map<?, ?> definition, List<String> findings) {
        List<String> refused = definition.keySet().stream()
                .map(String::valueOf)
                .filter(key -> !KEYS.contains(key))
                .sorted()
                .collect(Collectors.toCollection(ArrayList::new));
        if (definition.get(PolicyKey.DELIVERY_LIMIT.key()) instanceof Number limit && limit.longValue() < 0) {
            refused.add("a negative delivery-limit");
        }
        if (!refused.isEmpty()) {
            boolean inherits = Boolean.TRUE.equals(definition.get(PolicyKey.INHERIT.key()));
            findings.add(subject + " refuses " + String.join(", ", refused) + "."
                    + (inherits
                            ? " It applies only one policy, so copy the inherited keys, such as ha-mode, into this one."
                            : ""));
        }
    }

    private static String describe(String kind, String name, @Nullable String vhost) {
        return kind + " '" + name + "'" + (vhost == null ? "" : " in vhost '" + vhost + "'") + ": RabbitMQ "
                + RabbitMq.VERSION;
    }
}
