package io.leveret.node.bridge.federation;

import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.ParameterExtension;
import io.leveret.model.definition.QueueType;
import io.leveret.node.bridge.plan.AckMode;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.BrokerAddress.InvalidAddressException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Parses and validates the parameters {@code federation-upstream} and {@code federation-upstream-set}. */
public final class UpstreamReader {
    /** The component name of the runtime parameters that define upstreams. */
    public static final String UPSTREAM = "federation-upstream";
    /** The component name of the runtime parameters that define upstream sets. */
    public static final String SET = "federation-upstream-set";

    static final String UPSTREAM_KEY = "upstream";
    private static final String URI_KEY = "uri";
    private static final int DEFAULT_PREFETCH = 1_000;
    private static final int MAX_PREFETCH = 65_535;
    private static final int DEFAULT_RECONNECT_SECONDS = 5;

    private record Rule(String expected, Predicate<Object> isValid) {}

    private static final Rule NUMBER = new Rule(
            "a number from 0",
            value -> value instanceof Number number
                    && number.longValue() >= 0
                    && number.longValue() <= Integer.MAX_VALUE);
    private static final Rule TEXT = new Rule("a string", String.class::isInstance);
    private static final Rule SHORT_TEXT =
            new Rule("a string of up to 255 bytes", value -> value instanceof String text && ShortString.fits(text));
    private static final Rule FLAG = new Rule("true or false", Boolean.class::isInstance);

    private static final Map<String, Rule> RULES = Map.ofEntries(
            Map.entry("prefetch-count", NUMBER),
            Map.entry("reconnect-delay", NUMBER),
            Map.entry("max-hops", NUMBER),
            Map.entry("expires", new Rule("a number of milliseconds", Number.class::isInstance)),
            Map.entry("message-ttl", new Rule("a number of milliseconds", Number.class::isInstance)),
            Map.entry("exchange", SHORT_TEXT),
            Map.entry("queue", SHORT_TEXT),
            Map.entry("consumer-tag", SHORT_TEXT),
            Map.entry(ParameterExtension.HA_POLICY.key(), TEXT),
            Map.entry("trust-user-id", FLAG),
            Map.entry("bind-nowait", FLAG),
            Map.entry(ParameterExtension.KEEP_ORIGIN.key(), FLAG),
            Map.entry("ack-mode", oneOf("on-confirm", "on-publish", "no-ack")),
            Map.entry("queue-type", oneOf(QueueType.keywords().toArray(String[]::new))),
            Map.entry("channel-use-mode", oneOf("multiple", "single")),
            Map.entry("resource-cleanup-mode", oneOf("default", "never")));

    private UpstreamReader() {}

    private static Rule oneOf(String... allowed) {
        return new Rule("one of " + String.join(", ", allowed), List.of(allowed)::contains);
    }

    /** Validates an upstream or upstream set. Returns one message per error, or an empty list if it is valid. */
    public static List<String> validate(ParameterDefinition param) {
        List<String> errors = new ArrayList<>();
        if (param.component().equals(UPSTREAM)) {
            Map<?, ?> value = requireObject(param.value(), param.name(), errors);
            if (value.containsKey(URI_KEY)) {
                addresses(value.get(URI_KEY), errors);
            } else {
                errors.add("Key \"uri\" not found in " + param.name());
            }
            validateKeys(value, URI_KEY, param.name(), errors);
        } else if (param.value() instanceof List<?> entries) {
            for (Object entry : entries) {
                Map<?, ?> value = requireObject(entry, param.name(), errors);
                if (!(value.get(UPSTREAM_KEY) instanceof String)) {
                    errors.add("Key \"upstream\" not found in " + param.name());
                }
                validateKeys(value, UPSTREAM_KEY, param.name(), errors);
            }
        } else if (!(param.value() instanceof Map<?, ?> empty) || !empty.isEmpty()) {
            // An empty object is accepted, because some languages serialize an empty list that way.
            errors.add("the value of an upstream set must be a list");
        }
        return List.copyOf(errors);
    }

    /** Returns the vhosts of this cluster that a valid upstream consumes from. */
    public static List<VhostName> localVhosts(ParameterDefinition upstream) {
        return addresses(upstream).stream()
                .filter(BrokerAddress::isLocal)
                .map(BrokerAddress::localVhost)
                .toList();
    }

    private static Map<?, ?> requireObject(Object value, String name, List<String> errors) {
        if (value instanceof Map<?, ?> map) {
            return map;
        }
        errors.add("the value of " + name + " must be an object");
        return Map.of();
    }

    private static void validateKeys(Map<?, ?> value, String mandatoryKey, String name, List<String> errors) {
        new TreeMap<>(value).forEach((key, actual) -> {
            Rule rule = RULES.get(String.valueOf(key));
            if (rule != null && (actual == null || !rule.isValid().test(actual))) {
                errors.add(key + " should be " + rule.expected() + ", actually was " + actual);
            } else if (rule == null && !key.equals(mandatoryKey)) {
                errors.add("Key \"" + key + "\" is not known in " + name);
            }
        });
    }

    /** Parses the upstream's URIs. As in RabbitMQ, the default vhost is that of the parameter, rather than "/". */
    private static List<BrokerAddress> addresses(ParameterDefinition upstream) {
        return addresses(((Map<?, ?>) upstream.value()).get(URI_KEY), new ArrayList<>()).stream()
                .map(address -> address.withDefaultVhost(upstream.vhost()))
                .toList();
    }

    private static List<BrokerAddress> addresses(@Nullable Object actual, List<String> errors) {
        List<?> uris = actual instanceof List<?> list ? list : List.of(String.valueOf(actual));
        List<BrokerAddress> addresses = new ArrayList<>();
        for (Object uri : uris) {
            try {
                addresses.add(BrokerAddress.parse(String.valueOf(uri)));
            } catch (InvalidAddressException | IllegalArgumentException e) {
                errors.add(URI_KEY + " " + e.getMessage());
            }
        }
        if (uris.isEmpty()) {
            errors.add("uri must have at least one address");
        }
        return List.copyOf(addresses);
    }

    /**
     * Parses an upstream and applies the overrides from its upstream set, if any. Returns null if the parameter is
     * invalid, which can happen if another version has stored it.
     */
    static @Nullable Upstream read(ParameterDefinition param, Map<?, ?> overrides, Upstream.LinkUsers users) {
        if (!validate(param).isEmpty()) {
            return null;
        }
        Map<Object, Object> values = new HashMap<>((Map<?, ?>) param.value());
        values.putAll(overrides);
        Map<String, Object> arguments = new TreeMap<>();
        copyIfPresent(values, "expires", arguments, "x-expires");
        copyIfPresent(values, "message-ttl", arguments, "x-message-ttl");
        QueueType queueType = QueueType.of(values.get("queue-type"));
        if (queueType.replicatesByMajority()) {
            arguments.put(QueueType.ARGUMENT, queueType.keyword());
        } else {
            copyIfPresent(values, "ha-policy", arguments, "x-ha-policy");
        }
        arguments.put(FederationPlanner.PURPOSE_ARGUMENT, FederationPlanner.FEDERATION);
        int prefetch = intValue(values, "prefetch-count", DEFAULT_PREFETCH);
        return new Upstream(
                param.name(),
                users,
                addresses(param),
                optionalName(values, "exchange"),
                optionalName(values, "queue"),
                prefetch == 0 ? DEFAULT_PREFETCH : Math.min(MAX_PREFETCH, prefetch),
                intValue(values, "reconnect-delay", DEFAULT_RECONNECT_SECONDS),
                parseAckMode(values.get("ack-mode")),
                Math.max(1, intValue(values, "max-hops", 1)),
                Map.copyOf(arguments),
                !"never".equals(values.get("resource-cleanup-mode")),
                Boolean.TRUE.equals(values.get("trust-user-id")),
                !Boolean.FALSE.equals(values.get("keep-origin")),
                String.valueOf(values.getOrDefault("consumer-tag", "federation-link-" + param.name())));
    }

    private static void copyIfPresent(Map<?, ?> source, String key, Map<String, Object> target, String name) {
        Object value = source.get(key);
        if (value != null) {
            target.put(name, value);
        }
    }

    /** Returns null for a missing or empty name, which means that the local name is used. */
    private static @Nullable String optionalName(Map<?, ?> values, String key) {
        return values.get(key) instanceof String text && !text.isEmpty() ? text : null;
    }

    private static int intValue(Map<?, ?> values, String key, int defaultValue) {
        return values.get(key) instanceof Number number ? number.intValue() : defaultValue;
    }

    private static AckMode parseAckMode(@Nullable Object value) {
        for (AckMode mode : AckMode.values()) {
            if (mode.parameterValue().equals(value)) {
                return mode;
            }
        }
        return AckMode.ON_CONFIRM;
    }
}
