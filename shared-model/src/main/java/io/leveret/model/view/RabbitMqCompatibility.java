package io.leveret.model.view;

import io.leveret.model.RabbitMq;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyInheritance;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

    /** The shovel keys of Leveret and of later RabbitMQ releases. */
    private static final List<String> REFUSED_SHOVEL_KEYS = List.of(
            "dest-predeclared",
            "internal",
            "internal_owner",
            "paused",
            "src-consumer-name",
            "src-definitions-uri",
            "src-predeclared");

    /** The keys that classic queues support only in Leveret. */
    private static final List<PolicyKey> QUORUM_ONLY =
            List.of(PolicyKey.DEAD_LETTER_STRATEGY, PolicyKey.DELIVERY_LIMIT);

    private static final int MIN_FILTER_BYTES = 16;
    private static final int MAX_FILTER_BYTES = 255;

    private RabbitMqCompatibility() {}

    /** Whether RabbitMQ skips a policy with this key for queues of this type. */
    public static boolean isUnsupported(@Nullable PolicyKey key, QueueType type) {
        return (key == PolicyKey.DEAD_LETTER_STRATEGY && type == QueueType.CLASSIC)
                || (key != null && key.has(PolicyKey.Trait.TYPED) && !type.isCoveredBy(key.appliesTo()));
    }

    /** Returns a sentence for each policy, shovel, queue and exchange that RabbitMQ cannot take as it is. */
    public static List<String> check(DefinitionsView definitions) {
        List<String> findings = new ArrayList<>();
        for (PolicyView policy : definitions.policies()) {
            checkPolicy(
                    describe("policy", policy.name(), policy.vhost()), policy.applyTo(), policy.definition(), findings);
        }
        for (ParameterView parameter : definitions.parameters()) {
            Map<?, ?> value = parameter.value() instanceof Map<?, ?> map ? map : Map.of();
            if (parameter.component().equals("operator_policy") && value.get("definition") instanceof Map<?, ?> keys) {
                checkPolicy(
                        describe("operator policy", parameter.name(), parameter.vhost()),
                        value.get("apply-to"),
                        keys,
                        findings);
            } else if (parameter.component().equals("shovel")) {
                String subject = describe("shovel", parameter.name(), parameter.vhost());
                addFinding(
                        findings,
                        subject + " refuses ",
                        REFUSED_SHOVEL_KEYS.stream().filter(value::containsKey),
                        ".");
                if ("local".equals(value.get("src-protocol")) || "local".equals(value.get("dest-protocol"))) {
                    findings.add(subject + " refuses the protocol local. Use amqp091.");
                }
            }
        }
        for (DefinitionsView.ExportedQueue queue : definitions.queues()) {
            String subject = describe("queue", queue.name(), queue.vhost());
            Set<String> arguments = queue.arguments().keySet();
            if (!QueueType.declaredBy(queue.arguments()).replicatesByMajority()) {
                addFinding(
                        findings,
                        subject + " refuses ",
                        QUORUM_ONLY.stream().map(PolicyKey::argument).filter(arguments::contains),
                        " for a classic queue.");
            }
            addFinding(
                    findings,
                    subject + " ignores ",
                    arguments.stream().filter(RabbitMqCompatibility::isExtension),
                    ".");
        }
        for (DefinitionsView.ExportedExchange exchange : definitions.exchanges()) {
            if (exchange.type().startsWith("x-")) {
                findings.add(describe("exchange", exchange.name(), exchange.vhost()) + " refuses the type "
                        + exchange.type() + ", unless a plugin provides it.");
            }
        }
        return findings;
    }

    private static void addFinding(List<String> findings, String prefix, Stream<String> names, String suffix) {
        String list = names.sorted().collect(Collectors.joining(", "));
        if (!list.isEmpty()) {
            findings.add(prefix + list + suffix);
        }
    }

    private static boolean isExtension(String argument) {
        PolicyKey key = PolicyKey.ofArgument(argument);
        return key != null && !key.has(PolicyKey.Trait.ARGUMENT_ONLY) && !KEYS.contains(key.key());
    }

    private static void checkPolicy(
            String subject, @Nullable Object applyTo, Map<?, ?> definition, List<String> findings) {
        Map<String, Object> keys = new TreeMap<>();
        definition.forEach((key, value) -> keys.put(String.valueOf(key), value));
        addFinding(
                findings,
                subject + " refuses ",
                keys.keySet().stream().filter(key -> !KEYS.contains(key)),
                PolicyInheritance.inherits(keys)
                        ? ". It applies only one policy, so copy the inherited keys, such as ha-mode, into this one, and raise its priority."
                        : ".");
        addFinding(
                findings,
                subject + " refuses the value of ",
                keys.keySet().stream().filter(key -> isOutOfRange(PolicyKey.of(key), keys.get(key))),
                ".");
        ApplyTo scope = ApplyTo.of(String.valueOf(applyTo)).orElse(ApplyTo.ALL);
        for (QueueType type : QueueType.DECLARABLE) {
            // Skipping a policy makes no difference if none of its keys has an effect on this type here.
            boolean hasEffect = keys.keySet().stream()
                    .map(PolicyKey::of)
                    .anyMatch(key -> key != null && key != PolicyKey.INHERIT && type.isCoveredBy(key.appliesTo()));
            if (hasEffect
                    && type.isCoveredBy(scope)
                    && type.inapplicableKeysOf(keys).isEmpty()) {
                addFinding(
                        findings,
                        subject + " skips the whole policy for " + type.keyword()
                                + " queues. To keep its other keys for them, give them one without ",
                        keys.keySet().stream()
                                .filter(key -> KEYS.contains(key) && isUnsupported(PolicyKey.of(key), type)),
                        ".");
            }
        }
    }

    private static boolean isOutOfRange(@Nullable PolicyKey key, @Nullable Object value) {
        if (key == null || !(value instanceof Number number)) {
            return false;
        }
        return switch (key) {
            case DELIVERY_LIMIT -> number.longValue() < 0;
            case TARGET_GROUP_SIZE -> number.longValue() < 1;
            case STREAM_FILTER_SIZE_BYTES ->
                number.longValue() < MIN_FILTER_BYTES || number.longValue() > MAX_FILTER_BYTES;
            default -> false;
        };
    }

    private static String describe(String kind, String name, @Nullable String vhost) {
        return kind + " '" + name + "'" + (vhost == null ? "" : " in vhost '" + vhost + "'") + ": RabbitMQ "
                + RabbitMq.VERSION;
    }
}
