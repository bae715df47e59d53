package io.leveret.system.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.model.api.AuthOperations;
import io.leveret.model.api.BindingOperations;
import io.leveret.model.api.BridgeOperations;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.ConnectionOperations;
import io.leveret.model.api.DefinitionOperations;
import io.leveret.model.api.DiscardOperations;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.api.HealthOperations;
import io.leveret.model.api.MessageOperations;
import io.leveret.model.api.MigrationOperations;
import io.leveret.model.api.MqttOperations;
import io.leveret.model.api.NodeOperations;
import io.leveret.model.api.Operation;
import io.leveret.model.api.Operations;
import io.leveret.model.api.ParameterOperations;
import io.leveret.model.api.PermissionOperations;
import io.leveret.model.api.PolicyOperations;
import io.leveret.model.api.Query;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.api.SilenceOperations;
import io.leveret.model.api.StandbyOperations;
import io.leveret.model.api.UserOperations;
import io.leveret.model.api.VhostOperations;
import io.leveret.system.harness.Cluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Calls every operation of the HTTP API, and validates the responses against the OpenAPI document. An undocumented
 * field or status is an error. A new GET is called automatically; any other operation needs a line here.
 */
class OpenApiResponsesIT {
    private static final String SAMPLES = "?lengths_age=60&lengths_incr=5&msg_rates_age=60&msg_rates_incr=5"
            + "&data_rates_age=60&data_rates_incr=5&node_stats_age=60&node_stats_incr=5&memory=true&fold=true";
    private static final List<Operation<?>> OPERATIONS =
            Operations.all().stream().filter(Operation::isExposed).toList();

    private final List<Response> responses = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final List<Operation<?>> untested = new ArrayList<>(OPERATIONS);

    /** The values of path variables, by name or by "first segment/name". Any other is "orders". */
    private final Map<String, String> variables = new HashMap<>(Map.of(
            "vhost",
            "shop",
            "kind",
            "q",
            "component",
            "shovel",
            "limit",
            "max-connections",
            "check",
            "alarms",
            "protocol",
            "amqp",
            "within",
            "1",
            "unit",
            "days"));

    private Cluster cluster;
    private JsonNode document;

    private record Response(String method, String path, int status, String body) {}

    @Test
    void responsesMatchTheDocument() throws Exception {
        try (Cluster main = Cluster.start("openapi", 3);
                Cluster other = Cluster.start("openapi-other", 1)) {
            cluster = main;
            Path directory = cluster.directory();
            OpenApiTools tools = new OpenApiTools(cluster, directory);
            document = cluster.get("/api/openapi.json");
            Stream.of("node", "nodes/name", "healthchecks/name", "reset/name")
                    .forEach(key -> variables.put(key, cluster.nodeName(1)));
            variables.put("deletion-previews/exchange", "amq.topic");
            variables.put("port", String.valueOf(cluster.amqpPort(1)));

            migrateFrom(other);
            replicateFrom(other);
            declareObjects();
            declareBridges(other);
            Connection client = startTraffic();
            try {
                changeObjects();
                readEverything();
                call(ConnectionOperations.CLOSE, ConnectionOperations.CLOSE_OF_USER);
            } finally {
                client.abort();
            }
            loseNode();
            readEverything();
            deleteObjects();
            readEverything();

            new JsonMapper().writeValue(directory.resolve("responses.json"), responses);
            assertThat(failures).isEmpty();
            tools.run("node", OpenApiTools.path("validate.mjs"), "openapi.json", "responses.json");
            assertThat(untested).as("operations that never succeeded").isEmpty();
        }
    }

    private void migrateFrom(Cluster other) throws Exception {
        other.api("PUT", "/api/queues/%2F/orders", "{\"durable\":true}");
        String source = "{'from':'%s','amqp':['%s']}"
                .formatted(other.adminUrl().replace("//", "//guest:guest@"), amqpUri(other));
        call(at(MigrationOperations.CHECK).withBody(source));
        call(at(MigrationOperations.START).withBody(source));
        try (Connection remaining = other.connect(1)) {
            remaining.createChannel();
            call(MigrationOperations.DRAIN, MigrationOperations.STATUS, MigrationOperations.REVERSE);
        }
        call(at(MigrationOperations.FINISH).with("force", "true"));
    }

    private void replicateFrom(Cluster other) throws Exception {
        for (String vhost : List.of("switched", "promoted")) {
            other.api("PUT", "/api/vhosts/" + vhost, "{}");
            other.api("PUT", "/api/queues/" + vhost + "/orders", "{\"durable\":true}");
            call(VhostOperations.SAVE.at(vhost));
            call(StandbyOperations.FOLLOW.at(vhost).withBody("{'uris':['" + amqpUri(other) + "']}"));
            awaitValue(StandbyOperations.GET.at(vhost), "/link/state", "running");
            call(StandbyOperations.VERIFY.at(vhost));
        }
        call(StandbyOperations.SWITCH_OVER.at("switched").withBody("{'uris':['" + amqpUri(cluster) + "']}"));
        awaitValue(StandbyOperations.GET.at("switched"), "/role", "active");
        call(StandbyOperations.PROMOTE.at("promoted"));
        call(StandbyOperations.FORGET.at("promoted"));
    }

    private void declareObjects() throws Exception {
        // The second round finds that the objects exist, which has another status.
        for (int round = 0; round < 2; round++) {
            call(
                    VhostOperations.SAVE,
                    VhostOperations.SET_LIMIT,
                    UserOperations.SAVE,
                    UserOperations.SET_LIMIT,
                    PermissionOperations.SET,
                    PermissionOperations.SET_TOPIC,
                    ExchangeOperations.DECLARE,
                    QueueOperations.DECLARE,
                    BindingOperations.BIND,
                    ParameterOperations.SET_GLOBAL,
                    ClusterOperations.SET_NAME,
                    DefinitionOperations.IMPORT,
                    DefinitionOperations.IMPORT_VHOST,
                    DefinitionOperations.LEGACY_IMPORT,
                    PolicyOperations.POLICIES.save,
                    PolicyOperations.OPERATOR.save);
        }
        call(PolicyOperations.POLICIES.save.at("shop", "tie"));
        call(QueueOperations.DECLARE
                .at("shop", "failed")
                .withBody("{'durable':true,'arguments':{'x-queue-type':'quorum'}}"));
        call(QueueOperations.DECLARE
                .at("shop", "unmirrored")
                .withBody("{'durable':true,'node':'" + cluster.nodeName(3) + "'}"));
        call(QueueOperations.QUORUM_STATUS.at("shop", "failed"));
        call(PolicyOperations.OPERATOR
                .save
                .at("shop", "diagnose")
                .withBody("{'pattern':'','priority':1,'definition':{'diagnosis-period':1000}}"));
    }

    private void declareBridges(Cluster other) throws Exception {
        call(
                at(ParameterOperations.SET)
                        .withBody(
                                "{'value':{'src-uri':'amqp:///shop','src-queue':'invoices','dest-uri':'amqp:///shop','dest-queue':'paid'}}"));
        call(ParameterOperations.SET
                .at("federation-upstream", "shop", "other")
                .withBody("{'value':{'uri':'" + amqpUri(other) + "/%2F'}}"));
        call(PolicyOperations.POLICIES
                .save
                .at("shop", "federate")
                .withBody("{'pattern':'^amq.topic$','definition':{'federation-upstream':'other'}}"));
        awaitValue(at(BridgeOperations.SHOVEL), "/state", "running");
        awaitValue(at(BridgeOperations.LINKS_IN_VHOST), "/0/status", "running");
        variables.put("federation-links/id", read(at(BridgeOperations.LINKS_IN_VHOST), "/0/id"));
    }

    /** Leaves a dead letter, a stuck consumer, ready messages and an exclusive queue. */
    private Connection startTraffic() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(amqpUri(cluster) + "/shop");
        factory.setAutomaticRecoveryEnabled(false);
        Connection connection = factory.newConnection("worker");
        Channel channel = connection.createChannel();
        channel.queueDeclare();
        channel.confirmSelect();
        for (int i = 0; i < 10; i++) {
            channel.basicPublish("orders", "orders", null, new byte[] {1});
        }
        channel.waitForConfirmsOrDie(60_000);
        channel.basicReject(channel.basicGet("orders", false).getEnvelope().getDeliveryTag(), false);
        channel.basicQos(1);
        channel.basicConsume("orders", false, (tag, delivery) -> {}, tag -> {});
        awaitValue(MessageOperations.LIST.at("shop", "failed"), "/messages/0/dead_letter/reason", "rejected");
        awaitValue(at(QueueOperations.GET), "/diagnosis/kind", "stuck_consumer");
        call(QueueOperations.DIAGNOSES);
        variables.put("id", read(at(MessageOperations.LIST), "/messages/0/id"));
        variables.put("channels/name", read(at(QueueOperations.GET), "/consumer_details/0/channel_details/name"));
        variables.put("connections/name", read(at(ConnectionOperations.CHANNEL), "/connection_details/name"));
        call(ConnectionOperations.LIST_OF_USER.at("guest"));
        return connection;
    }

    private void changeObjects() throws Exception {
        call(
                ExchangeOperations.EXPLAIN_ROUTE,
                ExchangeOperations.PUBLISH,
                ExchangeOperations.PUBLISH_TO_DEFAULT,
                MessageOperations.FETCH,
                QueueOperations.ACTION,
                VhostOperations.START,
                BridgeOperations.API_RESTART_SHOVEL,
                BridgeOperations.API_RESTART_LINK,
                QueueOperations.ADD_REPLICA,
                QueueOperations.DELETE_REPLICA,
                QueueOperations.GROW,
                QueueOperations.SHRINK);
        call(at(MessageOperations.MOVE).withBody("{'action':'move','destination':'invoices','rate':1}"));
        call(MessageOperations.CANCEL_MOVE, QueueOperations.PAUSE, MqttOperations.DELETE_RETAINED);
        for (String kind : List.of("growing", "unroutable")) {
            call(SilenceOperations.set("shop", "orders", kind));
            call(SilenceOperations.clear("shop", "orders", kind));
            call(SilenceOperations.set("shop", "orders", kind));
        }
        acknowledgeDiscards();
        call(MessageOperations.MOVE.at("shop", "failed"));
        call(QueueOperations.MOVE_LEADER.at("shop", "failed"));
        call(ClusterOperations.ENABLE_FEATURE.at("delayed_retry"));
        call(at(NodeOperations.WHAT_IF).with("lose", cluster.nodeName(3)));
        send(at(DefinitionOperations.IMPORT).withBody("{'queues':[{'name':'orders','vhost':'missing'}]}"));
        call(DefinitionOperations.PLAN);
        call(at(DefinitionOperations.PLAN_VHOST).with("prune", "policies").withBody("{'policies':[]}"));
        call(at(DefinitionOperations.APPLY).withBody("{}"));
        call(at(DefinitionOperations.APPLY_VHOST).withBody("{}"));
        send(HealthOperations.PORT.at("1"));
        send(HealthOperations.PROTOCOL.at("amqp,stomp"));
    }

    private void acknowledgeDiscards() throws Exception {
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("capped", true, false, false, Map.of("x-max-length", 0));
            channel.basicPublish("", "capped", null, new byte[1]);
            channel.basicPublish("amq.direct", "unbound", null, new byte[1]);
        }
        awaitValue(QueueOperations.DIAGNOSES_IN_VHOST.at("/"), "/discards/items/1/messages", "1");
        call(DiscardOperations.ACKNOWLEDGE_QUEUE.at("/", "capped").withBody("{'reason':'maxlen'}"));
        call(DiscardOperations.ACKNOWLEDGE_EXCHANGE.at("/", "amq.direct").withBody("{}"));
        call(DiscardOperations.ACKNOWLEDGE_VHOST.at("/").withBody("{}"));
    }

    private void loseNode() throws Exception {
        cluster.kill(3);
        awaitValue(NodeOperations.GET.at(cluster.nodeName(3)), "/running", "false");
        call(NodeOperations.MEMORY.at(cluster.nodeName(3)));
    }

    private void deleteObjects() throws Exception {
        call(UserOperations.SAVE.at("alice"));
        call(UserOperations.SAVE.at("bob"));
        call(VhostOperations.PROTECT);
        send(at(VhostOperations.DELETE));
        call(ParameterOperations.CLEAR.at("federation-upstream", "shop", "other"));
        call(PermissionOperations.CLEAR_TOPIC.at("shop", "orders", "amq.topic"));
        call(
                PermissionOperations.SET_TOPIC,
                PermissionOperations.CLEAR_TOPICS,
                PermissionOperations.CLEAR,
                UserOperations.CLEAR_LIMIT,
                UserOperations.DELETE,
                UserOperations.BULK_DELETE,
                BridgeOperations.DELETE_SHOVEL,
                ParameterOperations.CLEAR_GLOBAL,
                QueueOperations.RESUME,
                QueueOperations.PURGE,
                PolicyOperations.POLICIES.delete,
                PolicyOperations.OPERATOR.delete,
                BindingOperations.UNBIND,
                QueueOperations.DELETE,
                ExchangeOperations.DELETE,
                VhostOperations.CLEAR_LIMIT,
                VhostOperations.UNPROTECT,
                VhostOperations.DELETE,
                AuthOperations.RESET_ATTEMPTS,
                AuthOperations.RESET_SOURCES,
                NodeOperations.RESET_STATS,
                NodeOperations.RESET_ALL_STATS,
                ClusterOperations.REBALANCE,
                NodeOperations.DRAIN,
                NodeOperations.REVIVE);
    }

    private void readEverything() throws Exception {
        for (Operation<?> operation : OPERATIONS) {
            if (operation.method().equals("GET")) {
                for (String query : List.of("", SAMPLES, "?disable_stats=true")) {
                    Operation.Call<?> request =
                            new Operation.Call<>(operation, at(operation).variables(), query, null, Map.of());
                    send(operation.equals(QueueOperations.LIST_DETAILED) ? request.with("page", "1") : request);
                }
            }
        }
        for (String check : HealthOperations.CHECKS.split("\\|", -1)) {
            send(HealthOperations.CHECK.at(check));
        }
    }

    private static String amqpUri(Cluster target) {
        return "amqp://guest:guest@" + target.host(1) + ":" + target.amqpPort(1);
    }

    private Operation.Call<?> at(Operation<?> operation) {
        String root = operation.template().pattern().split("/", 2)[0];
        return operation.at(operation.template().variables().stream()
                .map(variable -> variables.getOrDefault(
                        root + "/" + variable.name(), variables.getOrDefault(variable.name(), "orders")))
                .toArray(String[]::new));
    }

    private void awaitValue(Operation.Call<?> request, String pointer, String expected) {
        await(request + " " + pointer)
                .untilAsserted(() -> assertThat(read(request, pointer)).isEqualTo(expected));
    }

    private String read(Operation.Call<?> request, String pointer) throws Exception {
        return send(request).json().at(pointer).asString("");
    }

    private void call(Operation<?>... operations) throws Exception {
        for (Operation<?> operation : operations) {
            call(at(operation));
        }
    }

    /** Sends a request that must succeed, after its dry run if it has one. */
    private void call(Operation.Call<?> request) throws Exception {
        if (request.operation().query().contains(Query.DRY_RUN)) {
            send(request.with("dry-run", "true"));
        }
        Cluster.Answer response = send(request);
        if (!request.operation().statuses().contains(response.status())) {
            failures.add(request.operation() + ": " + response);
        }
    }

    /** Sends a request, by default with the document's example as its body, and records the response. */
    private Cluster.Answer send(Operation.Call<?> request) throws Exception {
        Operation<?> operation = request.operation();
        String path = "/api/" + operation.template();
        String body = request.body() instanceof String given ? given : example(operation.method(), path);
        assertThat(body).as("an example with a host needs a replacement").doesNotContain("example.com");
        Cluster.Answer response = cluster.api(operation.method(), "/api" + request.path(), body);
        responses.add(new Response(operation.method(), path, response.status(), response.body()));
        if (operation.statuses().contains(response.status())) {
            untested.remove(operation);
        }
        return response;
    }

    private String example(String method, String path) {
        JsonNode reference = document.path("paths")
                .path(path)
                .path(method.toLowerCase(Locale.ROOT))
                .path("requestBody")
                .findPath("$ref");
        return reference.isMissingNode()
                ? ""
                : document.at(reference.asString().substring(1) + "/example").toString();
    }
}
