package io.leveret.node;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Names, patterns, addresses and values that nobody has thought of, from a seed. No address has a host that exists. */
public final class OddValues {
    private static final List<String> NAMES = List.of(
            "a",
            "b",
            "c",
            "all",
            "",
            " ",
            "amq.topic",
            "amq.standby",
            "amq.delayed.a",
            "a\0b",
            "a\nb",
            "%2F",
            "*.#",
            "🐇🐇",
            "\ud83d",
            "\u1c80",
            "{username}",
            "x".repeat(255),
            "a".repeat(200) + "b");

    private static final List<String> PATTERNS = List.of(
            "",
            ".*",
            "^a",
            "(",
            "\\",
            "(?i)\u1c80",
            "(?i)(.)\\1",
            "^(a+)+$",
            "^(a+)+(?!b)$|b$",
            "(a{1000}){1000}",
            "(?i)^(a+)+$|[b-\uffff]{9}",
            "(?x) a",
            "[[:alpha:]",
            "\\p{",
            "x".repeat(5_000));

    private static final List<String> ADDRESSES = List.of(
            "amqp://",
            "amqp://",
            "amqp:///a",
            "amqp:///%2F",
            "amqp:///%zz",
            "amqp://u:p@",
            "amqp://@/" + "v".repeat(300),
            "amqp://u:p@a b",
            "amqp://a_b:port",
            "amqp://[",
            "amqp://?heartbeat=%",
            "amqps:///?verify=",
            "http://",
            "");

    private static final List<Object> SIMPLE = Arrays.asList(
            null,
            true,
            false,
            0L,
            1L,
            2L,
            -1L,
            Long.MAX_VALUE,
            Long.MIN_VALUE,
            1L << 31,
            0.5,
            1e308,
            "all",
            "exactly",
            "nodes",
            "automatic",
            "when-synced",
            "quorum",
            "stream",
            "lazy",
            "random",
            "reject-publish",
            "no-ack",
            "queue-length",
            "topic",
            List.of(),
            Map.of());

    private static final List<Object> OF_AMQP = List.of(
            (byte) -1,
            (short) 7,
            3,
            Float.NaN,
            Double.NEGATIVE_INFINITY,
            new BigDecimal("1.5"),
            new Date(0),
            new byte[] {-1, 0});

    private static final List<String> POLICY_KEYS =
            words("ha-mode ha-params ha-sync-mode ha-sync-batch-size ha-min-in-sync"
                    + " ha-promote-on-failure max-length message-ttl expires overflow dead-letter-exchange dead-letter-routing-key"
                    + " alternate-exchange queue-master-locator delivery-limit consumer-timeout federation-upstream"
                    + " federation-upstream-set federation-upstream-pattern");

    private static final List<String> ARGUMENTS =
            words("x-queue-type x-quorum-initial-group-size x-max-length x-max-priority"
                    + " x-message-ttl x-expires x-max-age x-overflow x-dead-letter-exchange x-dead-letter-routing-key x-queue-mode"
                    + " x-queue-master-locator alternate-exchange x-delayed-type hash-header hash-property x-match");

    private static final List<String> SHOVEL_KEYS = words("src-uri src-exchange-key src-queue-args src-consumer-args"
            + " src-prefetch-count src-delete-after dest-uri dest-queue dest-exchange dest-exchange-key dest-queue-args"
            + " dest-publish-properties ack-mode reconnect-delay paused");

    private static final List<String> UPSTREAM_KEYS =
            words("uri exchange queue max-hops expires message-ttl prefetch-count consumer-tag ack-mode ha-policy");

    private final Random random;
    private final boolean isJson;

    /** @param isJson whether the values are only those that JSON has */
    public OddValues(Random random, boolean isJson) {
        this.random = random;
        this.isJson = isJson;
    }

    private static List<String> words(String text) {
        return List.of(text.split(" "));
    }

    public <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Mostly one of few, so that objects meet each other. */
    public String name() {
        return random.nextBoolean() ? oneOf(NAMES.subList(0, 3)) : oneOf(NAMES);
    }

    public String pattern() {
        return random.nextInt(3) == 0 ? "" : oneOf(PATTERNS);
    }

    public String address() {
        return random.nextBoolean() ? "amqp://" : oneOf(ADDRESSES);
    }

    public String exchangeType() {
        return oneOf(words("direct fanout topic headers x-consistent-hash x-delayed-message none"));
    }

    public Object value() {
        return switch (random.nextInt(10)) {
            case 0, 1 -> name();
            case 2 -> Arrays.asList(value(), name());
            case 3 -> table(NAMES);
            case 4 -> isJson ? pattern() : oneOf(OF_AMQP);
            case 5 -> random.nextInt(4) == 0 ? nested() : 1L;
            default -> oneOf(SIMPLE);
        };
    }

    private Object nested() {
        Object value = "";
        for (int depth = oneOf(List.of(58, 61, 62, 63, 64, 65, 200)); depth > 0; depth--) {
            value = Map.of("in", value);
        }
        return value;
    }

    private Map<String, Object> table(List<String> keys) {
        Map<String, Object> table = new LinkedHashMap<>();
        for (int left = random.nextInt(3); left > 0; left--) {
            table.put(oneOf(keys), value());
        }
        return table;
    }

    /** Valid keys, some of which odd ones replace. */
    private Map<String, Object> spoiled(Map<String, ?> valid, List<String> keys) {
        Map<String, Object> table = new TreeMap<>(valid);
        table.putAll(table(keys));
        return table;
    }

    public Map<String, Object> arguments() {
        return table(random.nextInt(4) == 0 ? NAMES : ARGUMENTS);
    }

    public Map<String, Object> policy() {
        List<Map<String, ?>> valid = List.of(
                Map.of("ha-mode", "all"),
                Map.of("ha-mode", "exactly", "ha-params", oneOf(List.of(2L, Long.MAX_VALUE))),
                Map.of("ha-mode", "nodes", "ha-params", List.of(name(), name())),
                Map.of("federation-upstream-set", name()),
                Map.of("federation-upstream-pattern", pattern()));
        return spoiled(oneOf(valid), POLICY_KEYS);
    }

    public String component() {
        return oneOf(words("shovel federation-upstream federation-upstream federation-upstream-set vhost-limits"));
    }

    public Object parameter(String component) {
        return switch (random.nextInt(8) == 0 ? "" : component) {
            case "shovel" ->
                spoiled(
                        Map.of(
                                "src-uri",
                                address(),
                                oneOf(words("src-queue src-exchange")),
                                name(),
                                "dest-uri",
                                address()),
                        SHOVEL_KEYS);
            case "federation-upstream" -> spoiled(Map.of("uri", address()), UPSTREAM_KEYS);
            case "federation-upstream-set" -> List.of(spoiled(Map.of("upstream", name()), UPSTREAM_KEYS));
            case "vhost-limits" -> table(words("max-queues max-connections"));
            default -> value();
        };
    }
}
