package io.leveret.node.control.definitions;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.model.VhostName;
import io.leveret.model.view.DefinitionsPlan;
import io.leveret.model.view.DefinitionsPlan.PlannedChange;
import io.leveret.model.view.ImportReport;
import io.leveret.node.control.http.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plans, applies and prunes over the control API. */
class DefinitionsPlanTest extends PlanTestBase {
    @Test
    void showsFieldsAndEffectsWithoutChangingAnything() {
        load("{'queues':[{'name':'q','durable':true}]}");
        load(policy("p", "'ha-mode':'all','max-length':5"));
        String file = policy("p", "'max-length':6");
        DefinitionsPlan plan = plan("", file);
        assertThat(plan.changes())
                .flatMap(PlannedChange::fields)
                .map(DefinitionsPlan.FieldChange::line)
                .containsExactly("- definition.ha-mode: \"all\"", "~ definition.max-length: 5 -> 6");
        assertThat(plan.effects())
                .anyMatch(effect -> effect.isRisky() && effect.sentence().contains("ha-mode"));
        for (String option : List.of("dry-run", "report")) {
            ImportReport report = Json.MAPPER.readValue(
                    post("/definitions?" + option + "=true", file).body(), ImportReport.class);
            assertThat(report.effects()).isEqualTo(plan.effects());
        }
    }

    @Test
    void hidesSecrets() {
        String file = """
                {'users':[{'name':'u','password':'hunter2','tags':''}],
                 'global_parameters':[{'name':'api_token','value':'hunter2'},{'name':'g','value':[{'secret':'hunter2'}]}],
                 'parameters':[{'vhost':'v','component':'federation-upstream','name':'f','value':{'uri':'amqp://u:hunter2@localhost'}}]}""";
        assertThat(converge("", file).toString()).doesNotContain("hunter");
        DefinitionsPlan update = converge("", file.replace("hunter2", "hunter3"));
        assertThat(update.changes())
                .flatMap(PlannedChange::fields)
                .hasSize(4)
                .allMatch(field ->
                        field.before().contains("(hidden)") && field.before().equals(field.after()));
    }

    @Test
    void refusesOutdatedPlanButIgnoresUnrelatedChanges() {
        String file = policy("p", "'max-length':1");
        DefinitionsPlan outdated = plan("", file);
        expect(400, "?plan=", post("/definitions-apply", file));
        expect(409, apply("", policy("p", "'max-length':2"), outdated));
        load(policy("other", "'max-length':3"));
        expect(409, apply("", file, outdated));
        expect(404, node.get("/policies/v/p"));
        DefinitionsPlan current = plan("", file);
        load("{'queues':[{'name':'unrelated'}]}");
        expect(200, apply("", file, current));
    }

    @Test
    void swapsPoliciesWithoutExposingLimit() throws Exception {
        // If either change came first, one of the queues would get the limit.
        String file = """
                {'policies':[{'name':'limit','pattern':'','priority':-1,'definition':{'max-length':1}},
                 {'name':'a','pattern':'A','definition':{'max-length':9}},
                 {'name':'b','pattern':'B','definition':{'max-length':9}}]}""";
        load(file.replace("A", "q1").replace("B", "q2"));
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            publish(channel, "q1", 5);
            publish(channel, "q2", 5);
            converge("/v?prune=policies", file.replace("A", "q2").replace("B", "q1"));
            assertThat(channel.messageCount("q1") + channel.messageCount("q2")).isEqualTo(10);
        }
    }

    @Test
    void createsDeadLetterTargetBeforePolicy() throws Exception {
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            publish(channel, "q", 5);
            converge("/v", """
                    {'policies':[{'name':'p','pattern':'^q','definition':{'max-length':1,'dead-letter-exchange':'x'}}],
                     'queues':[{'name':'dead'}],'exchanges':[{'name':'x','type':'fanout'}],
                     'bindings':[{'source':'x','destination':'dead','destination_type':'queue'}]}""");
            await().until(() -> channel.messageCount("dead") == 4);
        }
    }

    @Test
    void prunesOnlyUnusedTopology() throws Exception {
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            publish(channel, "empty", 0);
            publish(channel, "full", 1);
            publish(channel, "unacked", 1);
            channel.basicGet("unacked", false);
            publish(channel, "consumed", 0);
            channel.basicConsume("consumed", (tag, message) -> {}, tag -> {});
            channel.exchangeDeclare("old", "fanout");
            channel.queueBind("empty", "old", "");
            channel.exchangeDeclare("replies", "fanout");
            String temporary = channel.queueDeclare().getQueue();
            channel.queueBind(temporary, "replies", "");
            channel.exchangeDeclare("internal", "fanout", true, false, true, Map.of());
            DefinitionsPlan plan = converge(TOPOLOGY, NO_TOPOLOGY);
            assertThat(plan.changes()).map(PlannedChange::name).containsExactly("empty", "old", "old -> empty");
            assertThat(plan.kept())
                    .containsExactly(
                            "queue 'consumed' in vhost 'v': it has consumers",
                            "queue 'full' in vhost 'v': it has messages",
                            "queue 'unacked' in vhost 'v': it has messages",
                            "exchange 'internal' in vhost 'v': it is internal",
                            "exchange 'replies' in vhost 'v': it is on a route to the temporary queue '" + temporary
                                    + "'");
        }
    }

    @Test
    void keepsQueueThatReceivesMessageAfterPlan() throws Exception {
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            publish(channel, "q", 0);
            DefinitionsPlan plan = plan(TOPOLOGY, NO_TOPOLOGY);
            publish(channel, "q", 1);
            expect(409, apply(TOPOLOGY, NO_TOPOLOGY, plan));
            assertThat(channel.messageCount("q")).isOne();
        }
    }

    @Test
    void keepsQueueThatNoNodeReports() {
        QueuePruner pruner = new QueuePruner(queue -> null, names -> List.of());
        assertThat(pruner.findUsed(new VhostName("v"), List.of("q")).get("q")).contains("did not respond");
    }

    @Test
    void keepsListedAutoDeleteExchange() {
        String exchange = "'exchanges':[{'name':'x','auto_delete':true}]";
        load("{'queues':[{'name':'q'}]," + exchange
                + ",'bindings':[{'source':'x','destination':'q','destination_type':'queue'}]}");
        DefinitionsPlan plan = plan(TOPOLOGY, "{'queues':[{'name':'q'}],'bindings':[]," + exchange + "}");
        assertThat(plan.changes()).isEmpty();
        assertThat(plan.kept()).singleElement().asString().contains("auto-delete exchange 'x'");
    }

    @Test
    void prunesOnlyNamedVhostsAndPresentSections() {
        load(policy("p", "'max-length':1"));
        assertThat(plan("?prune=policies", "{'vhosts':[{'name':'/'}],'policies':[]}")
                        .changes())
                .isEmpty();
        expect(400, "no list 'policies'", post("/definitions-plan/v?prune=policies", "{'policys':[]}"));
        expect(400, "no list 'permissions'", post("/definitions-plan/v?prune=permissions", "{'permissions':[]}"));
        expect(400, "The kinds are", post("/definitions-plan?prune=users", "{'users':[]}"));
    }

    @Test
    void prunesSettingsExceptOfProtectedUser() {
        converge(
                "",
                "{'users':[{'name':'robot','password':'x','tags':'protected'}],'permissions':[" + permission("robot")
                        + "]," + """
                'topic_permissions':[{'user':'guest','vhost':'v','exchange':'amq.topic','write':'','read':''}],
                'parameters':[{'vhost':'v','component':'vhost-limits','name':'limits','value':{'max-queues':9}},
                 {'vhost':'v','component':'operator_policy','name':'o','value':{'pattern':'','definition':{'max-length':1}}}]}""");
        DefinitionsPlan plan = converge(
                "?prune=permissions,topic_permissions,parameters,operator_policies",
                "{'vhosts':[{'name':'v'}],'permissions':[],'topic_permissions':[],'parameters':[]}");
        assertThat(plan.changes())
                .map(PlannedChange::name)
                .containsExactly("guest", "guest at amq.topic", "vhost-limits/limits", "operator_policy/o");
        assertThat(plan.kept()).containsExactly("permission 'robot' in vhost 'v': the user is protected");
    }

    @Test
    void stableExportOmitsTemporaryQueuesAndHasEmptyPlan() throws Exception {
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("q", true, false, false, Map.of("x-max-length", 5));
            channel.queueBind("q", "amq.headers", "", Map.of("size", 5, "kind", "a"));
            String export = node.get("/definitions?stable=true").body();
            channel.queueBind(
                    channel.queueDeclare("", false, false, true, Map.of()).getQueue(), "amq.fanout", "");
            channel.queueDeclare("mqtt-subscription-deviceqos1", true, false, false, Map.of());
            channel.queueBind("mqtt-subscription-deviceqos1", "amq.topic", "commands.#");
            assertThat(node.get("/definitions?stable=true").body())
                    .isEqualTo(export)
                    .doesNotContain("product_version");
            assertThat(plan("?prune=" + String.join(",", DefinitionsPlan.PRUNABLE_KINDS), export)
                            .changes())
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            arg 'durable'     | 'queues':[{'name':'q','durable':true}]
            x-max-length      | 'queues':[{'name':'q','arguments':{'x-max-length':1}}]
            x-cache-ttl       | 'queues':[{'name':'q','arguments':{'x-cache-ttl':1}}]
            streams           | 'queues':[{'name':'s','type':'stream'}]
            mean durable?     | 'queues':[{'name':'n','durabel':true}]
            arg 'type'        | 'exchanges':[{'name':'x','type':'topic'}]
            argument 'a'      | 'exchanges':[{'name':'x'}]
            no queue 'typo'   | 'bindings':[{'source':'x','destination':'typo','destination_type':'queue'}]
            mean routing_key? | 'bindings':[{'source':'x','destination':'q','destination_type':'queue','routingKey':'k'}]
            mean policies?    | 'polices':[]
            name is empty     | 'policies':[{'name':'','pattern':'','definition':{'ha-mode':'all'}}]
            replaces it       | 'policies':[{'name':'p'},{'name':'p','pattern':'','definition':{'ha-mode':'all'}}]
            """)
    void refusesWhatAnImportSkipsOrIgnores(String error, String section) {
        load("{'queues':[{'name':'q'}],'exchanges':[{'name':'x','arguments':{'a':1}}]}");
        String file = "{" + section + "}";

        expect(400, error, post("/definitions-plan/v", file));
        expect(400, error, post("/definitions-apply/v", file));
        expect(204, post("/definitions/v", file));
    }

    @Test
    void acceptsExportWithTypedArgumentsAndVanishedServerNamedQueue() throws Exception {
        converge("/v", "{'queues':[{'name':'quorum','durable':true,'type':'quorum','arguments':{'a':1.50,'b':null}}]}");
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(
                    "q", true, false, false, Map.of("a", 0.1f, "b", new byte[] {1}, "c", List.of((short) 1)));
            String temporary =
                    channel.queueDeclare("", false, false, true, Map.of()).getQueue();
            channel.queueBind(temporary, "amq.fanout", "");
            String export = node.get("/definitions/v").body();
            channel.queueDelete(temporary);

            assertThat(plan(TOPOLOGY, export).changes()).isEmpty();
        }
    }

    @Test
    void doesNotCompareInheritingPoliciesWithRabbitMq() {
        DefinitionsPlan plan = plan("/v", """
                {'queues':[{'name':'q'}],'policies':[{'name':'ha','pattern':'','definition':{'ha-mode':'all'}},
                 {'name':'retry','pattern':'','definition':{'inherit':true,'dead-letter-strategy':'at-least-once'}}]}""");

        assertThat(plan.notes()).isEmpty();
    }
}
