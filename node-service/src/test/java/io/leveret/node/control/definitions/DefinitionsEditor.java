package io.leveret.node.control.definitions;

import io.leveret.node.control.http.Json;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Makes random, valid edits to a stable export: it adds, replaces and removes objects, and omits their fields. */
final class DefinitionsEditor {
    static final String VHOST = "v";

    private static final String HASH = "kI3GCqW5JLMJa4iX1lo7X4D6XbYqlLgxIs30+P6tENUV2PO";

    private final Random random;
    private final ObjectNode file;

    DefinitionsEditor(Random random, ObjectNode file) {
        this.random = random;
        this.file = file;
    }

    /** Returns what identifies an object within its section. */
    static List<JsonNode> identity(JsonNode object) {
        return Stream.of("vhost", "component", "name", "user", "exchange", "source", "destination", "routing_key")
                .map(object::path)
                .toList();
    }

    void edit(int count) {
        List<Runnable> edits = List.of(
                this::putUser,
                this::putVhost,
                this::putAccess,
                this::putParameter,
                this::putPolicy,
                this::addQueue,
                this::addExchange,
                this::addBinding,
                this::addBinding,
                this::addBinding,
                this::remove,
                this::remove,
                this::remove,
                this::omitField);
        for (int i = 0; i < count; i++) {
            edits.get(random.nextInt(edits.size())).run();
        }
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String name(String prefix) {
        return prefix + random.nextInt(4);
    }

    private ArrayNode section(String name) {
        return (ArrayNode) file.path(name);
    }

    private void put(String section, String template, Object... values) {
        JsonNode object = Json.MAPPER.readTree(template.formatted(values).replace('\'', '"'));
        section(section)
                .removeIf(other -> identity(other).equals(identity(object)))
                .add(object);
    }

    private void withAny(String section, Consumer<ObjectNode> action) {
        List<JsonNode> objects = section(section).values().stream()
                .filter(object -> object.path("vhost").asString(VHOST).equals(VHOST))
                .filter(object -> !List.of("guest", "/", "cluster_name")
                        .contains(object.path(object.has("user") ? "user" : "name")
                                .asString("")))
                .toList();
        if (!objects.isEmpty()) {
            action.accept((ObjectNode) objects.get(random.nextInt(objects.size())));
        }
    }

    private void putUser() {
        put(
                "users",
                "{'name':'%s','password_hash':'%s','hashing_algorithm':'rabbit_password_hashing_sha256','tags':[%s],'limits':{%s}}",
                name("u"),
                pick("", HASH + "A", HASH + "B"),
                pick("", "'management'", "'monitoring','own'"),
                pick("", "'max-connections':1", "'max-connections':2,'max-channels':3"));
    }

    private void putVhost() {
        String fields = "'description':'%s','tags':[%s]%s"
                .formatted(
                        pick("", "text"),
                        pick("", "'a'"),
                        pick("", ",'default_queue_type':'classic'", ",'default_queue_type':'quorum'"));
        put(
                "vhosts",
                "{'name':'v',%s,'metadata':{%s%s}}",
                fields,
                fields,
                pick("", "", ",'protected_from_deletion':true"));
    }

    private void putAccess() {
        withAny("users", user -> {
            String fields = "'vhost':'v','user':'%s','write':'%s','read':'%s'"
                    .formatted(user.path("name").asString(), pick("", ".*"), pick("^q", ".*"));
            if (random.nextBoolean()) {
                put("permissions", "{%s,'configure':'%s'}", fields, pick("", ".*"));
            } else {
                put("topic_permissions", "{%s,'exchange':'%s'}", fields, pick("amq.topic", "x1"));
            }
        });
    }

    private void putParameter() {
        String template = "{'vhost':'v','component':'%s','name':'%s','value':%s%s}";
        switch (random.nextInt(4)) {
            case 0 ->
                put(
                        "global_parameters",
                        "{'name':'%s','value':%s}",
                        name("g"),
                        pick("1", "'a'", "{}", "{'a':{}}", "[1]"));
            case 1 ->
                put(
                        "parameters",
                        template,
                        "vhost-limits",
                        "limits",
                        pick("{'max-queues':99}", "{'max-connections':9}"),
                        "");
            case 2 ->
                put(
                        "parameters",
                        template,
                        "operator_policy",
                        name("o"),
                        "{" + policyFields(pick("'max-length':7", "'message-ttl':3600000")) + "}",
                        "");
            default ->
                put("parameters", template, "federation-upstream-set", name("s"), "[]", pick("", ",'author':'guest'"));
        }
    }

    private String policyFields(String keys) {
        return "'pattern':'%s','apply-to':'%s','priority':%d,'definition':{%s}"
                .formatted(
                        pick("", "^q", name("q"), name("x")),
                        keys.contains("alternate") ? "exchanges" : "queues",
                        random.nextInt(3),
                        keys);
    }

    private void putPolicy() {
        String keys = pick(
                "'max-length':5",
                "'dead-letter-exchange':'" + name("x") + "'",
                "'alternate-exchange':'" + name("x") + "'");
        put("policies", "{'vhost':'v','name':'%s',%s}", name("p"), policyFields(keys + pick("", ",'inherit':true")));
    }

    /** The properties of a queue or exchange follow from its name, because a plan refuses to change them. */
    private void addQueue() {
        int number = random.nextInt(5);
        List<String> arguments = List.of(
                "",
                ",'x-max-length':9",
                ",'x-dead-letter-exchange':'x1'",
                "",
                ",'x-dead-letter-exchange':'','x-dead-letter-routing-key':'q0'");
        put(
                "queues",
                "{'vhost':'v','name':'q%d','durable':%b,'auto_delete':false,'arguments':{'x-queue-type':'classic'%s}}",
                number,
                number != 3,
                arguments.get(number));
    }

    private void addExchange() {
        int number = random.nextInt(5);
        put(
                "exchanges",
                "{'vhost':'v','name':'x%d','type':'%s','durable':true,'auto_delete':%b,'internal':%b,'arguments':{%s}}",
                number,
                number % 2 == 0 ? "topic" : "direct",
                number == 3,
                number == 4,
                number == 2 ? "'alternate-exchange':'x0'" : "");
    }

    private void addBinding() {
        String type = pick("queue", "queue", "exchange");
        withAny(
                "exchanges",
                source -> withAny(
                        type + "s",
                        destination -> put(
                                "bindings",
                                "{'vhost':'v','source':%s,'destination':%s,'destination_type':'%s','routing_key':'%s','arguments':{}}",
                                source.path("name"),
                                destination.path("name"),
                                type,
                                pick("", "k"))));
    }

    /** Removes an object with everything that refers to it. */
    private void remove() {
        String section = pick(
                "users",
                "permissions",
                "topic_permissions",
                "global_parameters",
                "parameters",
                "policies",
                "queues",
                "queues",
                "exchanges",
                "exchanges",
                "bindings");
        withAny(section, object -> {
            section(section).removeIf(object::equals);
            JsonNode name = object.get("name");
            for (String dependent : List.of("bindings", "permissions", "topic_permissions")) {
                section(dependent)
                        .removeIf(other -> Stream.of("source", "destination", "user")
                                .anyMatch(field -> Objects.equals(name, other.path(field))));
            }
        });
    }

    private void omitField() {
        switch (random.nextInt(4)) {
            case 0 -> withAny("users", user -> user.remove(pick("password_hash", "limits", "tags")));
            case 1 -> withAny("vhosts", vhost -> vhost.retain("name"));
            case 2 -> withAny("parameters", parameter -> parameter.remove("author"));
            default -> withAny("policies", policy -> policy.remove(pick("priority", "apply-to")));
        }
    }
}
