package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the entry points that return effects, with the live facts of a node. */
class EffectPreviewsTest {
    private static final String PREVIEWS = "/deletion-previews";

    @TempDir
    static Path directory;

    private static ControlFixture node;

    @BeforeAll
    static void start() throws Exception {
        node = new ControlFixture(directory);
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @Test
    void aPolicyHasTheSameEffectsInAPreviewAnImportAndAPlan() {
        put("/vhosts/same", "");
        put("/queues/same/ring", "'durable':true,'arguments':{'x-max-length':3}");
        put("/queues/same/plain", "'durable':true");
        String policy = "'vhost':'same','name':'p','pattern':'.*','apply-to':'queues','definition':"
                + "{'max-length':5,'overflow':'reject-publish','ha-mode':'all','ha-min-in-sync':2}";
        String file = "'policies':[{" + policy + "}]";

        JsonNode effects = read("POST", "/policies/preview", policy).path("changes");

        assertThat(effects.findValuesAsString("behaviour"))
                .startsWith("refuses_publishes", "too_few_in_sync")
                .contains("refuses_when_full", "more_replicas");
        assertThat(read("POST", "/definitions-plan/same", file).path("effects")).isEqualTo(effects);
        assertThat(read("POST", "/definitions/same?dry-run=true", file).path("effects"))
                .isEqualTo(effects);
        assertThat(read("POST", "/definitions/same?report=true", file).path("effects"))
                .isEqualTo(effects);
    }

    @Test
    void deletingADeadLetterExchangeHasTheSameEffectsAsPruningIt() {
        put("/vhosts/prune", "");
        put("/exchanges/prune/failures", "'type':'fanout','durable':true");
        put("/queues/prune/failed", "'durable':true");
        expect(201, ask("POST", "/bindings/prune/e/failures/q/failed", ""));
        put("/queues/prune/jobs.a", "'durable':true");
        put("/queues/prune/jobs.b", "'durable':true");
        put("/policies/prune/jobs", "'pattern':'^jobs','definition':{'dead-letter-exchange':'failures'}");
        String file = "'exchanges':[],'bindings':[],'queues':[{'name':'failed','durable':true},"
                + "{'name':'jobs.a','durable':true},{'name':'jobs.b','durable':true}]";

        JsonNode effects = preview("/exchanges/prune/failures");

        assertThat(effects.findValuesAsString("sentence"))
                .containsExactly(
                        "2 queues will lose the dead-letter queue for rejected and expired messages,"
                                + " because exchange 'failures' is deleted",
                        "1 queue will lose its only route, because exchange 'failures' is deleted",
                        "1 exchange will be deleted, so publishing there will fail");
        JsonNode plan = read("POST", "/definitions-plan/prune?prune=exchanges,bindings", file);
        assertThat(plan.path("effects")).as("%s", plan).isEqualTo(effects);
        assertThat(preview("/bindings/prune/e/failures/q/failed/~").findValuesAsString("behaviour"))
                .containsExactly("dead_letters_lost", "only_route_lost");
        expect(200, node.get("/exchanges/prune/failures"));
    }

    @Test
    void countsMessagesConsumersAndConnections() throws Exception {
        put("/vhosts/live", "");
        addUser("app", "live", ".*");
        ConnectionFactory factory = new ConnectionFactory();
        factory.setPort(node.amqpPort);
        factory.setUsername("app");
        factory.setPassword("secret");
        factory.setVirtualHost("live");
        try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("q", true, false, false, Map.of());
            channel.basicConsume("q", false, (tag, delivery) -> {}, tag -> {});
            channel.confirmSelect();
            channel.basicPublish("", "q", null, new byte[1]);
            channel.waitForConfirmsOrDie(60_000);

            assertThat(preview("/queues/live/q").findValuesAsString("sentence"))
                    .containsExactly(
                            "1 queue with 1 message will be deleted",
                            "1 queue with 1 consumer will be deleted, which cancels every consumer");
            for (String path : List.of("/vhosts/live", "/users/app", "/permissions/live/app")) {
                assertThat(preview(path).toString()).contains("with 1 connection");
            }
        }
    }

    @Test
    void countsAPendingDeadLetterOnce() {
        put("/vhosts/pending", "");
        put(
                "/queues/pending/q",
                "'durable':true,'arguments':{'x-message-ttl':0,'x-dead-letter-exchange':'missing',"
                        + "'x-dead-letter-strategy':'at-least-once'}");
        String message = "'routing_key':'q','properties':{},'payload':'a','payload_encoding':'string'";
        read("POST", "/exchanges/pending/amq.default/publish", message);
        await().until(() -> node.get("/queues/pending/q").body().contains("\"messages_dead_lettering\":1"));

        assertThat(preview("/queues/pending/q").findValuesAsString("sentence"))
                .containsExactly("1 queue with 1 message will be deleted");
    }

    @Test
    void warnsThatALimitDiscardsDeadLetters() {
        put("/vhosts/refusing", "");
        put("/queues/refusing/dead", "'durable':true");
        put(
                "/queues/refusing/q",
                "'durable':true,'arguments':{'x-message-ttl':0,'x-dead-letter-exchange':'',"
                        + "'x-dead-letter-routing-key':'dead'}");
        String policy = "'vhost':'refusing','name':'p','pattern':'^dead$',"
                + "'definition':{'max-length':1,'overflow':'reject-publish'}";

        assertThat(read("POST", "/policies/preview", policy).findValuesAsString("behaviour"))
                .containsExactly("refuses_dead_letters", "refuses_when_full");

        put("/policies/refusing/p", policy);
        String message = "'routing_key':'q','properties':{},'payload':'a','payload_encoding':'string'";
        await().until(() -> {
            read("POST", "/exchanges/refusing/amq.default/publish", message);
            return node.get("/queues/refusing/q/outcomes").body().matches(".*\"target_full\":[1-9].*");
        });
    }

    @Test
    void namesShovelsAndUpstreamsOnlyToUsersWhoMayListThem() {
        put("/vhosts/bridged", "");
        addUser("developer", "bridged", ".*");
        put("/queues/bridged/q", "'durable':true");
        Map<String, Object> shovel = Map.of(
                "src-uri", "amqp:///bridged", "src-queue", "q", "dest-uri", "amqp:///bridged", "dest-queue", "copy");
        VhostName vhost = new VhostName("bridged");
        node.define(
                new DefinitionChange.PutParameter(new ParameterDefinition(vhost, "shovel", "secret", shovel, null)));
        put("/policies/bridged/p", "'pattern':'^q$','definition':{'federation-upstream-set':'all'}");
        node.define(new DefinitionChange.PutParameter(new ParameterDefinition(
                vhost, "federation-upstream", "hidden", Map.of("uri", "amqp:///upstream"), null)));
        String path = PREVIEWS + "/queues/bridged/q";

        assertThat(node.ask("GET", path, "", "developer").body())
                .contains("1 shovel will lose its source", "1 federation link will stop")
                .doesNotContain("secret", "hidden");
        for (String tag : List.of("policymaker", "monitoring")) {
            put("/users/developer", "'password':'secret','tags':'" + tag + "'");
            assertThat(node.ask("GET", path, "", "developer").body()).contains("secret", "hidden");
        }
    }

    @Test
    void previewsTheDeletionOfSettings() {
        put("/vhosts/settings", "");
        addUser("limited", "settings", ".*");
        put("/topic-permissions/settings/limited", "'exchange':'amq.topic','write':'^a','read':'^a'");
        put("/user-limits/limited/max-channels", "'value':5");
        put("/vhost-limits/settings/max-queues", "'value':5");

        Map.of(
                        "/topic-permissions/settings/limited", "topics_unrestricted",
                        "/topic-permissions/settings/limited/amq.topic", "topics_unrestricted",
                        "/user-limits/limited/max-channels", "limit_raised",
                        "/vhost-limits/settings/max-queues", "limit_raised",
                        "/parameters/vhost-limits/settings/limits", "limit_raised")
                .forEach((path, behaviour) -> assertThat(preview(path).findValuesAsString("behaviour"))
                        .as(path)
                        .containsExactly(behaviour));
    }

    @Test
    void isRefusedLikeTheDeletion() {
        put("/vhosts/guarded", "");
        addUser("reader", "guarded", "^$");
        put("/queues/guarded/q", "");
        put("/exchanges/guarded/x", "'type':'fanout'");
        expect(201, ask("POST", "/bindings/guarded/e/x/q/q", ""));

        for (String path : List.of(
                "/queues/guarded/q",
                "/queues/guarded/missing",
                "/exchanges/guarded/x",
                "/bindings/guarded/e/x/q/q/~",
                "/users/missing",
                "/vhosts/missing")) {
            assertThat(node.ask("GET", PREVIEWS + path, "", "reader").status())
                    .as(path)
                    .isGreaterThanOrEqualTo(400)
                    .isEqualTo(node.ask("DELETE", path, "", "reader").status());
        }
        assertThat(node.get(PREVIEWS + "/exchanges/guarded/amq.topic").status())
                .isEqualTo(ask("DELETE", "/exchanges/guarded/amq.topic", "").status());
    }

    private static void addUser(String name, String vhost, String pattern) {
        put("/users/" + name, "'password':'secret','tags':'management'");
        put("/permissions/" + vhost + "/" + name, "'configure':'%1$s','write':'%1$s','read':'%1$s'".formatted(pattern));
    }

    private static JsonNode preview(String path) {
        ControlFixture.Reply reply = node.get(PREVIEWS + path);
        expect(200, reply);
        return JsonMapper.shared().readTree(reply.body()).path("effects");
    }

    private static void put(String path, String fields) {
        ControlFixture.Reply reply = ask("PUT", path, fields);
        assertThat(reply.status()).as(reply.body()).isIn(201, 204);
    }

    private static JsonNode read(String method, String path, String fields) {
        ControlFixture.Reply reply = ask(method, path, fields);
        expect(200, reply);
        return JsonMapper.shared().readTree(reply.body());
    }

    private static ControlFixture.Reply ask(String method, String path, String fields) {
        return node.ask(method, path, "{" + fields.replace('\'', '"') + "}");
    }
}
