package io.leveret.system.bridges;

import io.leveret.model.definition.ParameterExtension;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.PolicyKey.Trait;
import io.leveret.model.definition.PolicyValueType;
import io.leveret.model.definition.QueueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Generates small definitions files. In each, {@code @} stands for a name that no other file uses. */
final class ExportCases {
    private static final JsonMapper JSON = new JsonMapper();

    /** Just within the range of an Erlang timer. A queue that crashes beyond it blocks its clients for minutes. */
    private static final List<Object> LONG_TIMES = List.of(9_000_000_000_000L);

    private static final String QUEUE = queue(Map.of());
    private static final String USER = "'users':[{'name':'@','password_hash':'','tags':%s,'limits':%s}]";
    private static final String EXCHANGE =
            "'exchanges':[{'vhost':'/','name':'@','type':'%s','durable':true,'auto_delete':false,'arguments':%s}]";
    private static final String BINDING = "'bindings':[{'vhost':'/','source':'%s','destination':'%s',"
            + "'destination_type':'queue','routing_key':'1','arguments':%s}]";

    private static final String PATTERNS = """
            ^a.*$ \\d+\\.\\w \\u0041 [\\u0041] \\\\u0041 \\Q\\u\\E \\x41 \\x{ff} \\x{100} [\\x{4e2d}] \\012 \\cA \\1 \\8
            (a)\\1 (a)\\2 (?<n>a)\\k<n> (?P<n>a) (?<aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa>a) (?i)a (?u)a (?iu:a) (?U)a+
            (?<=a)b (?<=a|bc)b (?<=(a|b))b (?<=(a|bc))b (?<=(a|é))b (?<=^|\\.)a (?<=(^|\\.))a (?<=a{2})b (?<=a{1,2})b
            (?<=a+)b (?<!a?)b (?<=\\R)a (?=a)+b a*+ a{2}{3} a?{2} ^* $* \\b+ {1} a|{1} a{,2} (?>a) [a&&b] [a[b]] []a]
            [[:alpha:]] [[:^alpha:]] [[:l:]] [:alpha:] [.a.] [[=a=]] \\pL \\p{Lu} \\p{Alpha} \\p{IsHan} [\\p{Digit}]
            [一-龥]""";

    private ExportCases() {}

    /** Returns every key with its boundary values in every place. Leveret refuses some of these. */
    static List<String> ofKeys() {
        List<String> cases = new ArrayList<>();
        for (PolicyKey key : PolicyKey.values()) {
            for (Object value : samples(key)) {
                Map<String, Object> keys = withPrerequisites(key, value);
                cases.add(policy("all", "^@$", keys));
                cases.add(operatorPolicy(keys));
                if (key.hasArgument()) {
                    QueueType.DECLARABLE.forEach(type -> cases.add(queue(asArguments(type, keys))));
                }
            }
            if (key.hasArgument()) {
                cases.add(shovel(Map.of(
                        "dest-queue-args", Map.of(key.argument(), samples(key).get(0)))));
            }
        }
        return cases.stream().map(ExportCases::file).distinct().toList();
    }

    /** Returns queues with each of RabbitMQ's keys that can discard messages. Leveret refuses some of these. */
    static List<String> ofDiscards() {
        List<String> cases = new ArrayList<>();
        for (QueueType type : QueueType.DECLARABLE) {
            String plain = queue(asArguments(type, Map.of()));
            for (PolicyKey key : PolicyKey.matching(each -> each.has(Trait.DISCARDS) && !each.has(Trait.EXTENSION))) {
                boolean isTime = key == PolicyKey.EXPIRES || key == PolicyKey.MESSAGE_TTL;
                for (Object value : isTime ? LONG_TIMES : samples(key)) {
                    Map<String, Object> keys = withPrerequisites(key, value);
                    cases.add(queue(asArguments(type, keys)));
                    cases.add(policy("queues", "^@$", keys) + "," + plain);
                    if (key == PolicyKey.OVERFLOW) {
                        String strict = queue(asArguments(type, withPrerequisites(key, "reject-publish")));
                        cases.add(policy("queues", "^@$", keys) + "," + strict);
                        cases.add(operatorPolicy(keys) + "," + strict);
                    }
                }
            }
            cases.add(policy("queues", "^@$", Map.of("max-length", 1, "stream-filter-size-bytes", 16)) + "," + plain);
            cases.add(policy("queues", "^@$", Map.of("delivery-limit", 5)) + ","
                    + queue(asArguments(type, Map.of("delivery-limit", -1))));
        }
        return cases.stream().map(ExportCases::file).distinct().toList();
    }

    /** Returns everything other than keys. A Leveret cluster can have each of these. */
    static List<String> ofObjects() {
        List<String> cases = new ArrayList<>();
        Stream.of(PATTERNS.split("\\s+"))
                .forEach(pattern -> cases.add(policy("streams", pattern, Map.of("max-length", 1))));
        addTopology(cases);
        addParameters(cases);
        addAccess(cases);
        return cases.stream().map(ExportCases::file).toList();
    }

    /** Returns a vhost whose limit was lowered below its number of queues. An import cannot create that state. */
    static String ofLoweredLimit() {
        return file("'vhosts':[{'name':'@'}],'parameters':[{'vhost':'@','component':'vhost-limits','name':'limits',"
                + "'value':{'max-queues':0}}]," + QUEUE.replace("'/'", "'@'"));
    }

    private static void addTopology(List<String> cases) {
        for (String arguments : List.of("{'a':null}", "{'a':[{'b':null}]}", "{'a':[1.5,'',true,{}]}")) {
            cases.add(QUEUE.replace("{}", arguments));
            cases.add(EXCHANGE.formatted("direct", arguments));
            cases.add(QUEUE + "," + BINDING.formatted("amq.headers", "@", arguments));
        }
        String autoDelete = "'auto_delete':true,'durable'";
        String quorum = queue(asArguments(QueueType.QUORUM, Map.of())).replace("'durable'", autoDelete);
        String serverNamed = QUEUE.replace("@", "amq.gen-@");
        cases.addAll(List.of(
                QUEUE.replace("'durable'", autoDelete),
                QUEUE.replace("true", "false"),
                QUEUE.replace("@", "@ 队列/%"),
                quorum,
                quorum + "," + BINDING.formatted("amq.topic", "@", "{}"),
                serverNamed,
                serverNamed + "," + BINDING.formatted("amq.topic", "amq.gen-@", "{}"),
                QUEUE + "," + BINDING.formatted("amq.rabbitmq.trace", "@", "{}"),
                QUEUE + "," + BINDING.formatted("amq.rabbitmq.event", "@", "{}"),
                EXCHANGE.formatted("x-delayed-message", "{'x-delayed-type':'direct'}"),
                EXCHANGE.formatted("x-consistent-hash", "{'hash-header':'h'}"),
                EXCHANGE.formatted("x-consistent-hash", "{'hash-header':5}")));
    }

    private static void addParameters(List<String> cases) {
        for (ParameterExtension extension : ParameterExtension.values()) {
            Map<String, Object> value = switch (extension) {
                case SRC_CONSUMER_NAME, HA_POLICY -> Map.of(extension.key(), "all");
                case SRC_DEFINITIONS_URI ->
                    Map.of(extension.key(), "http://u:p@127.0.0.1:1", "src-queue", "amq.standby");
                default -> Map.of(extension.key(), true);
            };
            String section = extension.component().equals("shovel") ? shovel(value) : upstream(value);
            cases.add(section.replace("u:p@", "u:p\\u0040")); // not the placeholder
        }
        cases.addAll(List.of(
                shovel(Map.of()),
                shovel(Map.of("src-protocol", "local")),
                shovel(Map.of("src-delete-after", 5)),
                shovel(Map.of("src-delete-after", 5.0)),
                shovel(Map.of("src-queue-args", Map.of("owner", "a"))),
                shovel(Map.of("src-queue-args", Map.of("x-stream-filter-size-bytes", 16))),
                shovel(Map.of("src-consumer-args", Map.of("x-priority", 1))),
                shovel(Map.of("src-consumer-args", Map.of("owner", "a"))),
                upstream(Map.of("queue-type", "quorum")),
                parameter(
                        "federation-upstream-set",
                        List.of(new TreeMap<>(Map.of("upstream", "u", "keep-origin", true)))),
                parameter("imported_definition_hash_value", true)));
    }

    private static void addAccess(List<String> cases) {
        String longTag = "['" + "a".repeat(256) + "']";
        String user = USER.formatted("[]", "{}");
        cases.addAll(List.of(
                USER.formatted("['protected','a b']", "{'max-channels':-1,'max-connections':0}"),
                USER.formatted(longTag, "{}"),
                user + ",'permissions':[{'vhost':'/','user':'@','configure':'','write':'\\\\u0041','read':''}]",
                user + ",'topic_permissions':[{'vhost':'/','user':'@','exchange':'amq.topic',"
                        + "'write':'^{username}','read':'\\\\u0041'}]",
                user + ",'topic_permissions':[{'vhost':'/','user':'@','exchange':'amq.topic',"
                        + "'write':'^{username}','read':''}]",
                "'vhosts':[{'name':'@','tags':['中'],'metadata':{'default_queue_type':'quorum'}}]",
                "'vhosts':[{'name':'@','tags':" + longTag + "}]"));
    }

    private static List<Object> samples(PolicyKey key) {
        PolicyValueType type = key.type();
        if (key == PolicyKey.EXPIRES) {
            return List.of(key.argumentType().max(), type.max()); // a queue must outlive its check
        }
        List<Object> samples = new ArrayList<>(
                switch (type.kind()) {
                    case BOOLEAN -> List.of(true);
                    case INTEGER, MILLISECONDS, NUMBER ->
                        Stream.of(type.min(), type.min() + 1, Math.min(16, type.max()), type.max())
                                .filter(type::accepts)
                                .distinct()
                                .toList();
                    case STRING -> type.allowedValues().isEmpty() ? List.of("1D", "x") : type.allowedValues();
                    case NAME -> List.of("x", "");
                    case PATTERN -> List.of("^a", "\\u0041");
                    case COUNT_OR_NODES -> List.of(1, List.of("a"));
                    case SUBSET -> List.of(type.allowedValues());
                });
        if (key.has(Trait.EXTENSION)) {
            // RabbitMQ does not look at the value of a key that it lacks.
            return Stream.of(samples.get(0), samples.get(0).toString())
                    .distinct()
                    .toList();
        }
        return samples;
    }

    /** Adds the keys without which this one is invalid or has no effect. */
    private static Map<String, Object> withPrerequisites(PolicyKey key, Object value) {
        Map<String, Object> keys = new TreeMap<>(
                switch (key) {
                    case HA_MODE ->
                        value.equals("all") ? Map.of() : Map.of("ha-params", value.equals("nodes") ? List.of("a") : 2);
                    case HA_PARAMS -> Map.of("ha-mode", value instanceof List ? "nodes" : "exactly");
                    case DEAD_LETTER_ROUTING_KEY -> Map.of("dead-letter-exchange", "x");
                    case DELAYED_RETRY_TYPE -> Map.of("delayed-retry-min", 1);
                    case OVERFLOW -> Map.of("max-length", 3);
                    default -> key.isMirroring() ? Map.of("ha-mode", "all") : Map.<String, Object>of();
                });
        keys.put(key.key(), value);
        return keys;
    }

    private static Map<String, Object> asArguments(QueueType type, Map<String, Object> keys) {
        Map<String, Object> arguments = new TreeMap<>(Map.of(QueueType.ARGUMENT, type.keyword()));
        keys.forEach((name, value) -> arguments.put(name.startsWith("x-") ? name : "x-" + name, value));
        return arguments;
    }

    private static String queue(Map<String, Object> arguments) {
        return "'queues':[{'vhost':'/','name':'@','durable':true,'arguments':" + json(arguments) + "}]";
    }

    private static String policy(String applyTo, String pattern, Map<String, Object> keys) {
        return "'policies':[{'vhost':'/','name':'@','pattern':%s,'apply-to':'%s','priority':0,'definition':%s}]"
                .formatted(json(pattern), applyTo, json(new TreeMap<>(keys)));
    }

    private static String operatorPolicy(Map<String, Object> keys) {
        return parameter(
                "operator_policy",
                new TreeMap<>(Map.of("pattern", "^@$", "apply-to", "queues", "priority", 0, "definition", keys)));
    }

    private static String shovel(Map<String, Object> keys) {
        Map<String, Object> value =
                new TreeMap<>(Map.of("src-uri", "amqp://", "dest-uri", "amqp://", "src-queue", "from"));
        value.putAll(keys);
        return parameter("shovel", value);
    }

    private static String upstream(Map<String, Object> keys) {
        Map<String, Object> value = new TreeMap<>(keys);
        value.put("uri", "amqp://");
        return parameter("federation-upstream", value);
    }

    private static String parameter(String component, Object value) {
        return "'parameters':[{'vhost':'/','component':'" + component + "','name':'@','value':" + json(value) + "}]";
    }

    private static String json(Object value) {
        return JSON.writeValueAsString(value);
    }

    private static String file(String sections) {
        return "{" + sections.replace('\'', '"') + "}";
    }
}
