package io.leveret.node.control.definitions;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.model.view.DefinitionsPlan;
import io.leveret.model.view.ImportReport;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.control.http.Json;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Plans and applies over the control API. Each test has a new vhost {@code v}. Single quotes in JSON stand for double ones. */
abstract class PlanTestBase {
    static final String TOPOLOGY = "/v?prune=queues,exchanges,bindings";
    static final String NO_TOPOLOGY = "{'queues':[],'exchanges':[],'bindings':[]}";

    @TempDir
    static Path directory;

    static ControlFixture node;

    @BeforeAll
    static void start() throws Exception {
        node = new ControlFixture(directory);
        List.of(Feature.POLICY_BATCHES, Feature.ATOMIC_DELETION, Feature.QUEUE_USAGE, Feature.VHOST_PROTECTION)
                .forEach(feature -> node.define(FeatureFlags.changeToEnable(feature.flag())));
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @BeforeEach
    void createVhost() {
        node.ask("DELETE", "/vhosts/v", "");
        expect(204, post("/definitions", "{'vhosts':[{'name':'v'}],'permissions':[" + permission("guest") + "]}"));
    }

    static String permission(String user) {
        return "{'user':'" + user + "','vhost':'v','configure':'.*','write':'.*','read':'.*'}";
    }

    static String policy(String name, String keys) {
        return "{'policies':[{'vhost':'v','name':'" + name + "','pattern':'^q','definition':{" + keys + "}}]}";
    }

    static ControlFixture.Reply post(String path, String json) {
        return node.ask("POST", path, json.replace('\'', '"'));
    }

    static void load(String json) {
        expect(204, post("/definitions/v", json));
    }

    static DefinitionsPlan plan(String target, String file) {
        ControlFixture.Reply reply = post("/definitions-plan" + target, file);
        expect(200, reply);
        return Json.MAPPER.readValue(reply.body(), DefinitionsPlan.class);
    }

    static ControlFixture.Reply apply(String target, String file, DefinitionsPlan plan) {
        return post("/definitions-apply" + target + (target.contains("?") ? "&" : "?") + "plan=" + plan.id(), file);
    }

    static DefinitionsPlan converge(String target, String file) {
        DefinitionsPlan plan = plan(target, file);
        expect(200, apply(target, file, plan));
        assertThat(plan(target, file).changes()).isEmpty();
        return plan;
    }

    static ImportReport dryRun(String target, String file) {
        ControlFixture.Reply reply = post("/definitions" + target + "?dry-run=true", file);
        expect(200, reply);
        return Json.MAPPER.readValue(reply.body(), ImportReport.class);
    }

    static List<String> changedFields(DefinitionsPlan plan) {
        return plan.changes().stream()
                .flatMap(change -> change.fields().stream())
                .map(DefinitionsPlan.FieldChange::line)
                .toList();
    }

    static Connection connect() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setPort(node.amqpPort);
        factory.setVirtualHost("v");
        return factory.newConnection();
    }

    static void publish(Channel channel, String queue, int count) throws Exception {
        channel.queueDeclare(queue, true, false, false, Map.of());
        channel.confirmSelect();
        for (int i = 0; i < count; i++) {
            channel.basicPublish("", queue, null, new byte[1]);
        }
        channel.waitForConfirmsOrDie(60_000);
    }
}
