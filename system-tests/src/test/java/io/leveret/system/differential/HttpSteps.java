package io.leveret.system.differential;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.leveret.system.differential.Wire.Binary;
import io.leveret.system.differential.Wire.Typed;
import io.leveret.system.harness.BrokerCluster.Answer;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Random requests to the HTTP API. Of an error only the status is compared, and of an object no statistics, which lag. */
final class HttpSteps {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Set<String> COMPARED = Set.of(
            "name",
            "type",
            "durable",
            "auto_delete",
            "internal",
            "exclusive",
            "arguments",
            "source",
            "destination",
            "destination_type",
            "routing_key",
            "pattern",
            "apply-to",
            "definition",
            "priority",
            "routed",
            "payload",
            "payload_bytes",
            "payload_encoding",
            "redelivered",
            "exchange",
            "message_count",
            "properties");

    private final Values values;

    HttpSteps(Values values) {
        this.values = values;
    }

    Step any() {
        String name = values.chance(90) ? values.among(Values.QUEUES) : "none";
        String queue = encoded(name);
        String exchange = values.oneOf("x", "y", "amq.topic", "amq.headers", "amq.default", "none");
        String binding = "bindings/~/e/" + exchange + "/q/" + queue;
        return values.oneOf(
                request(
                        "PUT",
                        "queues/~/" + queue,
                        Map.of("durable", flag(), "auto_delete", flag(), "arguments", values.queueArguments(name))),
                request(
                        "PUT",
                        "exchanges/~/" + exchange,
                        Map.of(
                                "type",
                                values.exchangeType(),
                                "durable",
                                flag(),
                                "arguments",
                                values.exchangeArguments())),
                request("POST", binding, Map.of("routing_key", values.key(), "arguments", values.bindingArguments())),
                publish(exchange),
                get(queue),
                request("PUT", "policies/~/p", values.policy()),
                request(
                        "GET",
                        values.oneOf(
                                "queues/~/" + queue,
                                "exchanges/~/" + exchange,
                                "bindings/~",
                                binding,
                                "policies/~",
                                "exchanges/~"),
                        null),
                request(
                        "DELETE",
                        values.oneOf(
                                "queues/~/" + queue
                                        + values.oneOf("", "?if-empty=true", "?if-unused=true", "/contents"),
                                "exchanges/~/" + exchange + values.oneOf("", "?if-unused=true"),
                                binding + "/" + encoded(values.oneOf("a", "b")),
                                "policies/~/p"),
                        null));
    }

    private Step publish(String exchange) {
        return request(
                "POST",
                "exchanges/~/" + exchange + "/publish",
                Map.of(
                        "routing_key",
                        values.key(),
                        "properties",
                        values.properties(),
                        "payload",
                        values.oneOf("h", "aA==", ""),
                        "payload_encoding",
                        values.oneOf("string", "string", "string", "base64", "hex")));
    }

    private Step get(String queue) {
        return request(
                "POST",
                "queues/~/" + queue + "/get",
                Map.of(
                        "count",
                        values.oneOf(1, 1, 2, 0, "2"),
                        "encoding",
                        values.oneOf("auto", "base64"),
                        "truncate",
                        values.oneOf(1, 50),
                        "ackmode",
                        values.oneOf(
                                "ack_requeue_true",
                                "ack_requeue_false",
                                "reject_requeue_true",
                                "reject_requeue_false")));
    }

    Step odd() {
        if (values.chance(35)) {
            String queue = "queues/~/" + values.newName();
            return Step.isolated(
                    List.of(request(
                            "PUT",
                            queue,
                            Map.of("durable", true, "arguments", AmqpSteps.lasting(values.oddQueueArguments())))),
                    queue);
        }
        String path = values.oneOf("policies", "policies", "operator-policies") + "/~/odd";
        return Step.isolated(
                List.of(request(
                        "PUT",
                        path,
                        Map.of(
                                "pattern",
                                "^nothing$",
                                "definition",
                                values.oddPolicy(),
                                "priority",
                                values.chance(85) ? 1 : values.number()))),
                path);
    }

    private Object flag() {
        return values.chance(90) ? (Object) values.chance(60) : values.oneOf("true", "false", "yes", 1);
    }

    private static String encoded(String name) {
        return URLEncoder.encode(name, ISO_8859_1).replace("+", "%20");
    }

    private static Step request(String method, String path, @Nullable Object body) {
        String json = body == null ? "" : JSON.writeValueAsString(plain(body));
        return new Step(
                method + " " + path + " " + json,
                session -> session.record(Session.ANSWER, shown(session.api(method, path, json))));
    }

    /** The nearest value that JSON has, with sorted names. */
    private static @Nullable Object plain(@Nullable Object value) {
        if (value instanceof Typed typed) {
            return switch (typed.type()) {
                case 'V' -> null;
                case 't' -> typed.bits() != 0;
                case 'd' -> Double.longBitsToDouble(typed.bits());
                default -> (Object) typed.bits();
            };
        } else if (value instanceof Binary binary) {
            return plain(binary.bytes());
        } else if (value instanceof String text) {
            return new String(text.getBytes(ISO_8859_1), UTF_8);
        } else if (value instanceof List<?> list) {
            return list.stream().map(HttpSteps::plain).toList();
        } else if (value instanceof Map<?, ?> map) {
            Map<Object, @Nullable Object> sorted = new TreeMap<>();
            map.forEach((name, each) -> sorted.put(name, plain(each)));
            return sorted;
        }
        return value;
    }

    private static String shown(Answer answer) {
        return "HTTP " + answer.status()
                + (answer.status() == 200 ? " " + compared(JSON.readValue(answer.body(), Object.class)) : "");
    }

    private static String compared(Object json) {
        if (json instanceof List<?> list) {
            return list.stream().map(HttpSteps::compared).sorted().toList().toString();
        }
        Map<?, ?> fields = new TreeMap<>((Map<?, ?>) json);
        fields.keySet().retainAll(COMPARED);
        return JSON.writer()
                .with(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                .writeValueAsString(fields);
    }
}
