package io.leveret.system.differential;

import io.leveret.system.differential.Wire.Binary;
import io.leveret.system.differential.Wire.Typed;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Random names, arguments and properties: mostly usual ones, so that messages flow, and otherwise those at the edges of their ranges. No
 * value lets something expire during a sequence, other than at once.
 */
final class Values {
    /** The third is "ä b" in UTF-8. */
    static final List<String> QUEUES = List.of("a", "b", "\u00c3\u00a4 b");

    private static final String NOT_UTF_8 = "\u00ff\u00fe";
    private static final String LONGEST = "n".repeat(255);
    private static final long HOUR = 3_600_000;
    private static final long TEN_YEARS = 315_360_000_000L;
    private static final List<String> NUMERIC = List.of(
            "x-message-ttl",
            "x-expires",
            "x-max-length",
            "x-max-length-bytes",
            "x-max-priority",
            "x-delivery-limit",
            "x-quorum-initial-group-size",
            "x-max-in-memory-length",
            "x-max-in-memory-bytes",
            "x-queue-version",
            "x-consumer-timeout",
            "x-initial-cluster-size",
            "x-stream-max-segment-size-bytes");
    private static final List<String> TEXTUAL = List.of(
            "x-dead-letter-exchange",
            "x-dead-letter-routing-key",
            "x-dead-letter-strategy",
            "x-overflow",
            "x-queue-mode",
            "x-queue-type",
            "x-queue-leader-locator",
            "x-queue-master-locator",
            "x-single-active-consumer",
            "x-max-age",
            "x-unknown");

    private final Random random;
    private int names;
    /** The only queue with a dead-letter exchange, because the dead letters of two queues have no order. */
    private final String dying;

    Values(Random random) {
        this.random = random;
        this.dying = among(QUEUES);
    }

    @SafeVarargs
    final <T> T oneOf(T... values) {
        return values[random.nextInt(values.length)];
    }

    <T> T among(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    /** Bits from the lowest on, each set with its chance. */
    int bits(int... percents) {
        int bits = 0;
        for (int at = 0; at < percents.length; at++) {
            bits |= chance(percents[at]) ? 1 << at : 0;
        }
        return bits;
    }

    /** RabbitMQ may hang when a quorum queue gets the name of one that was just deleted. */
    String newName() {
        return "odd" + ++names;
    }

    String queue() {
        return chance(95)
                ? among(QUEUES)
                : oneOf("", "", "none", "amq.q", LONGEST, chance(20) ? "a\n" : "", "amq.rabbitmq.reply-to");
    }

    String exchange() {
        return chance(85)
                ? oneOf("x", "y", "amq.topic", "amq.headers")
                : oneOf("", "none", "amq.x", "amq.default", LONGEST, "x\n", "amq.rabbitmq.trace");
    }

    String exchangeType() {
        return chance(95) ? oneOf("direct", "fanout", "topic", "headers") : oneOf("", "Direct", "x-none");
    }

    String key() {
        return chance(75)
                ? among(QUEUES)
                : oneOf("", "a.b", "a.b.c", "a..b", ".", "a.", "*", "#", "a.*", "#.b", "*.#", "#.#", "a#", LONGEST);
    }

    Object number() {
        return oneOf(
                Typed.of(-1),
                Typed.of(0),
                Typed.of(1),
                Typed.of(2),
                Typed.of(255),
                Typed.of(256),
                Typed.of(65_536),
                Typed.of(1L << 31),
                Typed.of(1L << 32),
                Typed.of(TEN_YEARS),
                Typed.of(TEN_YEARS + 1),
                Typed.of(Long.MAX_VALUE),
                Typed.of(Long.MIN_VALUE));
    }

    Object anything() {
        return oneOf(
                "",
                "1",
                "a",
                NOT_UTF_8,
                new Binary("a"),
                new Binary(NOT_UTF_8),
                Typed.TRUE,
                new Typed('t', 0),
                Typed.VOID,
                Typed.of(1),
                Typed.of(1.5),
                new Typed(oneOf('b', 'B', 's', 'u', 'i', 'l', 'T'), 1),
                new Typed('D', 7),
                List.of(),
                List.of("a"),
                List.of(new Binary("a")),
                Map.of(),
                Map.of("k", new Binary("a")));
    }

    Map<String, Object> queueArguments(String queue) {
        Map<String, Object> arguments = new TreeMap<>();
        maybe(25, arguments, "x-max-length", Typed.of(random.nextInt(4)));
        maybe(10, arguments, "x-max-length-bytes", Typed.of(oneOf(0, 5, 10_000)));
        maybe(20, arguments, "x-overflow", oneOf("drop-head", "reject-publish", "reject-publish-dlx"));
        maybe(15, arguments, "x-message-ttl", Typed.of(oneOf(0L, HOUR, TEN_YEARS)));
        maybe(15, arguments, "x-max-priority", Typed.of(oneOf(1, 5)));
        maybe(8, arguments, "x-single-active-consumer", Typed.TRUE);

        if (queue.equals(dying) && chance(85)) {
            arguments.put("x-dead-letter-exchange", oneOf("", "x", "y", "amq.topic", "none"));
            maybe(50, arguments, "x-dead-letter-routing-key", among(QUEUES));
        }
        return arguments;
    }

    /** For a queue that is deleted before it gets a message. */
    Map<String, Object> oddQueueArguments() {
        Map<String, Object> arguments = new TreeMap<>();
        maybe(35, arguments, "x-queue-type", oneOf("quorum", "quorum", "classic"));
        if (chance(50)) {
            String name = among(NUMERIC);
            // RabbitMQ does not check these two, and its queue then crashes again and again.
            boolean isChecked = !name.equals("x-consumer-timeout") && !name.equals("x-delivery-limit");
            arguments.put(
                    name, !isChecked ? Typed.of(oneOf(0L, HOUR, Long.MAX_VALUE)) : chance(70) ? number() : anything());
        } else if (chance(85)) {
            arguments.put(
                    among(TEXTUAL),
                    chance(40)
                            ? anything()
                            : oneOf(
                                    "lazy",
                                    "default",
                                    "drop-head",
                                    "reject-publish-dlx",
                                    "at-least-once",
                                    "client-local",
                                    "balanced",
                                    "min-masters",
                                    "least-leaders",
                                    "random",
                                    "1D",
                                    "Quorum",
                                    LONGEST + "n"));
            maybe(30, arguments, "x-dead-letter-exchange", "x");
        }
        return arguments;
    }

    Map<String, Object> exchangeArguments() {
        Map<String, Object> arguments = new TreeMap<>();
        maybe(25, arguments, "alternate-exchange", chance(85) ? exchange() : anything());
        arguments.remove("alternate-exchange", ""); // a documented difference, which would show only at a later publish
        maybe(5, arguments, "other", anything());
        return arguments;
    }

    Map<String, Object> bindingArguments() {
        Map<String, Object> arguments = new TreeMap<>();
        maybe(30, arguments, "x-match", chance(90) ? oneOf("all", "any", "all-with-x", "any-with-x") : anything());
        maybe(40, arguments, oneOf("h", "h", "x-h"), anything());
        maybe(10, arguments, "g", "a");
        return arguments;
    }

    Map<String, Object> consumerArguments() {
        Map<String, Object> arguments = new TreeMap<>();
        maybe(
                15,
                arguments,
                oneOf("x-priority", "x-priority", "x-cancel-on-ha-failover", "x-unknown"),
                chance(60) ? number() : anything());
        return arguments;
    }

    Map<String, Object> properties() {
        Map<String, Object> properties = new TreeMap<>();
        maybe(50, properties, "delivery_mode", chance(95) ? oneOf(1, 2) : oneOf(0, 3, 255));
        maybe(30, properties, "priority", oneOf(0, 1, 5, 255));
        maybe(
                12,
                properties,
                "expiration",
                chance(70)
                        ? oneOf("0", "" + HOUR, "" + TEN_YEARS)
                        : oneOf("", "-1", chance(20) ? "-0" : " 1", "1.5", "x", "" + (TEN_YEARS + 1)));
        maybe(
                15,
                properties,
                oneOf("content_type", "correlation_id", "message_id", "reply_to", "type", "app_id", "cluster_id"),
                oneOf("", "a", NOT_UTF_8, LONGEST));
        maybe(3, properties, "user_id", oneOf("guest", "other", ""));
        maybe(5, properties, "timestamp", oneOf(0L, 1L, Long.MAX_VALUE));
        maybe(65, properties, "headers", headers());
        return properties;
    }

    private Map<String, Object> headers() {
        Map<String, Object> headers = new TreeMap<>();
        maybe(60, headers, oneOf("h", "h", "x-h"), anything());
        maybe(20, headers, "g", "a");
        maybe(20, headers, "CC", chance(90) ? List.of(key()) : anything());
        maybe(20, headers, "BCC", chance(90) ? List.of(key(), key()) : anything());
        maybe(4, headers, oneOf("x-death", "x-first-death-queue", "x-delivery-count"), anything());
        return headers;
    }

    /** The number makes it unique. */
    String body(int number) {
        return chance(90) ? "m" + number : oneOf("", NOT_UTF_8 + number, "m".repeat(20_000) + number);
    }

    Map<String, Object> policy() {
        String pattern = chance(70) ? "^" + dying : oneOf("", "^[xy]");
        Map<String, Object> definition = new TreeMap<>();
        maybe(40, definition, "max-length", Typed.of(random.nextInt(4)));
        maybe(25, definition, "overflow", oneOf("drop-head", "reject-publish", "reject-publish-dlx"));
        maybe(pattern.endsWith(dying) ? 50 : 0, definition, "dead-letter-exchange", oneOf("", "x", "y"));
        maybe(20, definition, "dead-letter-routing-key", among(QUEUES));
        maybe(25, definition, "alternate-exchange", oneOf("x", "y"));
        return Map.of(
                "pattern",
                pattern,
                "definition",
                definition,
                "apply-to",
                oneOf("all", "all", "queues", "exchanges", "classic_queues", "quorum_queues"));
    }

    /** For a policy that matches nothing. */
    Map<String, Object> oddPolicy() {
        String key = chance(75)
                ? among(chance(55) ? NUMERIC : TEXTUAL).substring("x-".length())
                : oneOf(
                        "ha-mode",
                        "ha-params",
                        "ha-sync-mode",
                        "ha-sync-batch-size",
                        "ha-promote-on-failure",
                        "alternate-exchange",
                        "target-group-size");
        return Map.of(
                key,
                chance(50)
                        ? number()
                        : chance(50)
                                ? anything()
                                : oneOf(
                                        "lazy",
                                        "drop-head",
                                        "at-least-once",
                                        "balanced",
                                        "min-masters",
                                        "least-leaders",
                                        "1D",
                                        "all",
                                        "exactly",
                                        "manual",
                                        "always"));
    }

    private void maybe(int percent, Map<String, Object> into, String name, Object value) {
        if (chance(percent)) {
            into.put(name, value);
        }
    }
}
