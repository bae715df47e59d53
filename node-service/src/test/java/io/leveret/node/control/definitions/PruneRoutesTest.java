package io.leveret.node.control.definitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.model.view.DefinitionsPlan;
import io.leveret.model.view.DefinitionsPlan.PlannedChange;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pruning keeps the routes, dead-letter targets and policies of whatever it keeps. */
class PruneRoutesTest extends PlanTestBase {
    private static final String ALL = TOPOLOGY + ",policies,operator_policies";
    private static final String NOTHING = "{'queues':[],'exchanges':[],'bindings':[],'policies':[],'parameters':[]}";

    private final AtomicInteger received = new AtomicInteger();
    private Connection connection;
    private Channel channel;

    @BeforeEach
    void open() throws Exception {
        connection = connect();
        channel = connection.createChannel();
    }

    @AfterEach
    void close() throws Exception {
        connection.close();
    }

    private void exchanges(String type, String... names) throws Exception {
        for (String name : names) {
            channel.exchangeDeclare(name, type, true);
        }
    }

    private void queue(String name, String source, Map<String, Object> arguments) throws Exception {
        channel.queueDeclare(name, true, false, false, arguments);
        channel.queueBind(name, source, name);
    }

    private void consume(String queue) throws Exception {
        channel.basicConsume(queue, true, (tag, message) -> received.incrementAndGet(), tag -> {});
    }

    private void expectDelivery(String exchange) throws Exception {
        channel.basicPublish(exchange, "", null, new byte[1]);
        await().until(() -> received.get() == 1);
    }

    private static List<String> names(DefinitionsPlan plan) {
        return plan.changes().stream().map(PlannedChange::name).toList();
    }

    private static String export() {
        return node.get("/definitions/v?stable=true").body();
    }

    @Test
    void leavesTemporaryEndpointAloneAndDoesNotExportIt() throws Exception {
        exchanges("fanout", "events");
        String file = export();
        channel.exchangeDeclare("endpoint", "fanout", false, true, Map.of());
        channel.queueDeclare("endpoint", false, false, true, Map.of("x-expires", 60_000));
        channel.queueBind("endpoint", "endpoint", "");
        channel.exchangeBind("endpoint", "events", "");
        consume("endpoint");

        assertThat(export()).isEqualTo(file);
        assertThat(node.get("/definitions/v").body()).contains("endpoint");
        assertThat(converge(ALL, file).changes()).isEmpty();
        assertThat(converge(ALL, NOTHING).kept()).singleElement().asString().contains("'events'", "temporary queue");
        expectDelivery("events");
    }

    @Test
    void keepsEverythingUpstreamOfKeptQueue() throws Exception {
        exchanges("fanout", "inner", "outer");
        channel.exchangeBind("inner", "outer", "");
        queue("used", "inner", Map.of());
        queue("unused", "inner", Map.of());
        consume("used");

        DefinitionsPlan plan = converge(ALL, NOTHING);

        assertThat(names(plan)).containsExactly("unused", "inner -> unused");
        assertThat(plan.kept())
                .contains("binding 'inner -> used' in vhost 'v': it is on a route to queue 'used', which stays")
                .hasSize(5);
        expectDelivery("outer");
    }

    @Test
    void keepsAlternateExchangesOnBothSidesOfKeptRoute() throws Exception {
        exchanges("fanout", "fallback");
        queue("unroutable", "fallback", Map.of());
        channel.exchangeDeclare("inner", "direct", true, false, Map.of("alternate-exchange", "fallback"));
        channel.exchangeDeclare("outer", "direct", true, false, Map.of("alternate-exchange", "inner"));
        queue("used", "inner", Map.of());
        consume("used");

        assertThat(converge(ALL, NOTHING).changes()).isEmpty();
    }

    @Test
    void keepsBindingsOfQueueThatIsNotPruned() throws Exception {
        queue("q", "amq.fanout", Map.of());

        assertThat(converge("/v?prune=bindings", NOTHING).kept())
                .singleElement()
                .asString()
                .contains("amq.fanout -> q");
        assertThat(names(converge("/v?prune=bindings", "{'bindings':[]}"))).containsExactly("amq.fanout -> q");
    }

    @Test
    void prunesBindingBetweenObjectsOfTheFile() throws Exception {
        queue("q", "amq.fanout", Map.of());
        consume("q");

        assertThat(names(converge(TOPOLOGY, "{'queues':[{'name':'q','durable':true}],'exchanges':[],'bindings':[]}")))
                .containsExactly("amq.fanout -> q");
    }

    @Test
    void keepsDeadLetterTargetAndPolicyOfKeptQueue() throws Exception {
        exchanges("direct", "dlx");
        queue("dead", "dlx", Map.of());
        queue("other-dead", "dlx", Map.of());
        load(policy("p", "'dead-letter-exchange':'dlx','dead-letter-routing-key':'dead'"));
        publish(channel, "q", 1);

        DefinitionsPlan plan = converge(ALL, NOTHING);

        assertThat(names(plan)).containsExactly("other-dead", "dlx -> other-dead");
        assertThat(plan.kept())
                .contains(
                        "policy 'p' in vhost 'v': it applies to queue 'q', which stays",
                        "queue 'dead' in vhost 'v': it is on a route from queue 'q', which stays");
        channel.basicReject(channel.basicGet("q", false).getEnvelope().getDeliveryTag(), false);
        await().until(() -> channel.messageCount("dead") == 1);
    }

    @Test
    void queueThatStaysForItsAutoDeleteExchangeKeepsItsTargetAndPolicy() throws Exception {
        channel.exchangeDeclare("events", "fanout", true, true, Map.of());
        channel.queueDeclare("dead", true, false, false, Map.of());
        queue("q", "events", Map.of());
        load(policy("p", "'dead-letter-exchange':'','dead-letter-routing-key':'dead'"));

        DefinitionsPlan plan = converge("/v?prune=queues,policies", NOTHING);

        assertThat(plan.changes()).isEmpty();
        assertThat(plan.kept())
                .contains("queue 'q' in vhost 'v': the auto-delete exchange 'events' would be deleted with it");
    }

    @Test
    void keptDeadLetterQueueDoesNotKeepItsSources() throws Exception {
        publish(channel, "dead", 1);
        queue("q", "amq.fanout", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "dead"));

        assertThat(names(converge(ALL, NOTHING))).containsExactly("q", "amq.fanout -> q");
    }

    @Test
    void prunesPolicyThatIsRenamedOrMatchesQueueOfTheFile() throws Exception {
        publish(channel, "q", 1);
        load(policy("a", "'max-length':5"));
        String renamed = policy("b", "'max-length':6").replaceFirst("\\{", "{'queues':[],");

        assertThat(names(converge("/v?prune=queues,policies", renamed))).containsExactly("b", "a");
        assertThat(names(converge("/v?prune=queues,policies", "{'queues':[{'name':'q2'}],'policies':[]}")))
                .containsExactly("b", "q2");
    }

    @Test
    void keepsRoutesOfDelayedMessages() throws Exception {
        channel.exchangeDeclare("later", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
        queue("q", "later", Map.of());

        assertThat(converge(ALL, NOTHING).changes()).isEmpty();
    }

    @Test
    void removesChainOfExchangesInOnePlan() throws Exception {
        exchanges("fanout", "a", "b", "c");
        channel.exchangeBind("b", "a", "");
        channel.exchangeBind("c", "b", "");

        assertThat(names(converge("/v?prune=exchanges", NOTHING))).contains("a", "b", "c");
    }
}
