package io.leveret.node.bridge.federation;

import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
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

/** Reads the parameters {@code federation-upstream} and {@code federation-upstream-set}, and says what is wrong. */
public final class UpstreamReader {
    /** The component of an upstream. */
    public static final String UPSTREAM = "federation-upstream";
    /** The component of a list of upstreams. */
    public static final String SET = "federation-upstream-set";

    static final String NAME = "upstream";
    private static final String URI = "uri";
    private static final int PREFETCH = 1_000;
    private static final int PREFETCH_MAX = 65_535;
    private static final int RECONNECT_SECONDS = 5;

    private record KeyRule(String wanted, Predicate<Object> isValid) {}

    private static final KeyRule NUMBER = new KeyRule(
            "a number from 0",
            value -> value instanceof Number number
                    && number.longValue() >= 0
                    && number.longValue() <= Integer.MAX_VALUE);
    private static final KeyRule TEXT = new KeyRule("a string", String.class::isInstance);
    private static final KeyRule SHORT_TEXT =
            new KeyRule("a string of up to 255 bytes", value -> value instanceof String text && ShortString.fits(text));
    private static final KeyRule FLAG = new KeyRule("true or false", Boolean.class::isInstance);

    private static final Map<String, KeyRule> KEYS = Map.ofEntries(
            Map.entry("prefetch-count", NUMBER),
            Map.entry("reconnect-delay", NUMBER),
            Map.entry("max-hops", NUMBER),
            Map.entry("expires", new KeyRule("a number of milliseconds", Number.class::isInstance)),
            Map.entry("message-ttl", new KeyRule("a number of milliseconds", Number.class::isInstance)),
            Map.entry("exchange", SHORT_TEXT),
            Map.entry("queue", SHORT_TEXT),
            Map.entry("consumer-tag", SHORT_TEXT),
            Map.entry("ha-policy", TEXT),
            Map.entry("trust-user-id", FLAG),
            Map.entry("bind-nowait", FLAG),
            Map.entry("keep-origin", FLAG),
            Map.entry("ack-mode", oneOf("on-confirm", "on-publish", "no-ack")),
            Map.entry("queue-type", oneOf("classic", "quorum")),
            Map.entry("channel-use-mode", oneOf("multiple", "single")),
            Map.entry("resource-cleanup-mode", oneOf("default", "never")));

    private UpstreamReader() {}

    private static KeyRule oneOf(String... words) {
        return new KeyRule("one of " + String.join(", ", words), List.of(words)::contains);
    }

    /** What is wrong with a parameter of one of the two components, one sentence each; empty when it is valid. */
    public static List<String> faults(ParameterDefinition parameter) {
        List<String> faults = new ArrayList<>();
        if (parameter.component().equals(UPSTREAM)) {
            Map<?, ?> value = object(parameter.value(), parameter.name(), faults);
            if (value.containsKey(URI)) {
                addresses(value.get(URI), faults);
            } else {
                faults.add("Key \"uri\" not found in " + parameter.name());
            }
            check(value, URI, parameter.name(), faults);
        } else if (parameter.value() instanceof List<?> entries) {
            for (Object each : entries) {
                Map<?, ?> value = object(each, parameter.name(), faults);
                if (!(value.get(NAME) instanceof String)) {
                    faults.add("Key \"upstream\" not found in " + parameter.name());
                }
                check(value, NAME, parameter.name(), faults);
            }
        } else if (!(parameter.value() instanceof Map<?, ?> empty) || !empty.isEmpty()) {
            // Some languages write an empty list as an empty object.
            faults.add("the value of an upstream set must be a list");
        }
        return List.copyOf(faults);
    }

    /** The vhosts of this cluster that a valid upstream reads. */
    public static List<VhostName> localVhosts(ParameterDefinition upstream) {
        return addresses(upstream).stream()
                .filter(BrokerAddress::isLocal)
                .map(BrokerAddress::localVhost)
                .toList();
    }

    private static Map<?, ?> object(Object value, String name, List<String> faults) {
        if (value instanceof Map<?, ?> map) {
            return map;
        }
        faults.add("the value of " + name + " must be an object");
        return Map.of();
    }

    private static void check(Map<?, ?> value, String mandatory, String name, List<String> faults) {
        new TreeMap<>(value).forEach((key, given) -> {
            KeyRule known = KEYS.get(String.valueOf(key));
            if (known != null && (given == null || !known.isValid().test(given))) {
                faults.add(key + " should be " + known.wanted() + ", actually was " + given);
            } else if (known == null && !key.equals(mandatory)) {
                faults.add("Key \"" + key + "\" is not known in " + name);
            }
        });
    }

    /** As in RabbitMQ, a URI without a vhost means that of the upstream. For a shovel it means "/". */
    private static List<BrokerAddress> addresses(ParameterDefinition upstream) {
        return addresses(((Map<?, ?>) upstream.value()).get(URI), new ArrayList<>()).stream()
                .map(each -> each.orVhost(upstream.vhost()))
                .toList();
    }

    private static List<BrokerAddress> addresses(@Nullable Object given, List<String> faults) {
        List<?> texts = given instanceof List<?> list ? list : List.of(String.valueOf(given));
        List<BrokerAddress> addresses = new ArrayList<>();
        for (Object each : texts) {
            try {
                addresses.add(BrokerAddress.parse(String.valueOf(each)));
            } catch (InvalidAddressException | IllegalArgumentException e) {
                faults.add(URI + " " + e.getMessage());
            }
        }
        if (texts.isEmpty()) {
            faults.add("uri must have at least one address");
        }
        return List.copyOf(addresses);
    }

    /**
     * An upstream with the values that a set gives for its members.
     *
     * @param overrides may be empty
     * @return null when the parameter is not valid: it came from metadata of another version
     */
    static @Nullable Upstream read(ParameterDefinition parameter, Map<?, ?> overrides, Upstream.LinkUsers authors) {
        if (!faults(parameter).isEmpty()) {
            return null;
        }
        Map<Object, Object> values = new HashMap<>((Map<?, ?>) parameter.value());
        values.putAll(overrides);
        Map<String, Object> arguments = new TreeMap<>();
        copy(values, "expires", arguments, "x-expires");
        copy(values, "message-ttl", arguments, "x-message-ttl");
        if ("quorum".equals(values.get("queue-type"))) {
            arguments.put("x-queue-type", "quorum");
        } else {
            copy(values, "ha-policy", arguments, "x-ha-policy");
        }
        arguments.put(FederationPlanner.PURPOSE, FederationPlanner.FEDERATION);
        int prefetch = number(values, "prefetch-count", PREFETCH);
        return new Upstream(
                parameter.name(),
                authors,
                addresses(parameter),
                text(values, "exchange"),
                text(values, "queue"),
                prefetch == 0 ? PREFETCH : Math.min(PREFETCH_MAX, prefetch),
                number(values, "reconnect-delay", RECONNECT_SECONDS),
                mode(values.get("ack-mode")),
                Math.max(1, number(values, "max-hops", 1)),
                Map.copyOf(arguments),
                !"never".equals(values.get("resource-cleanup-mode")),
                Boolean.TRUE.equals(values.get("trust-user-id")),
                !Boolean.FALSE.equals(values.get("keep-origin")),
                String.valueOf(values.getOrDefault("consumer-tag", "federation-link-" + parameter.name())));
    }

    private static void copy(Map<?, ?> from, String key, Map<String, Object> to, String name) {
        Object value = from.get(key);
        if (value != null) {
            to.put(name, value);
        }
    }

    /** An empty name stands for the same name as here. */
    private static @Nullable String text(Map<?, ?> values, String key) {
        return values.get(key) instanceof String text && !text.isEmpty() ? text : null;
    }

    private static int number(Map<?, ?> values, String key, int otherwise) {
        return values.get(key) instanceof Number number ? number.intValue() : otherwise;
    }

    private static AckMode mode(@Nullable Object word) {
        for (AckMode each : AckMode.values()) {
            if (each.word().equals(word)) {
                return each;
            }
        }
        return AckMode.ON_CONFIRM;
    }
}
