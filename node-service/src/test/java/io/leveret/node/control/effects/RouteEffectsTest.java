package io.leveret.node.control.effects;

import static io.leveret.node.control.effects.Scenario.VHOST;
import static io.leveret.node.control.effects.Scenario.codes;
import static io.leveret.node.control.effects.Scenario.exchange;
import static io.leveret.node.control.effects.Scenario.parse;
import static io.leveret.node.control.effects.Scenario.policy;
import static io.leveret.node.control.effects.Scenario.queue;
import static io.leveret.node.control.effects.Scenario.sentences;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.control.QueueMeasure;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DelayQueue;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RouteEffectsTest {
    private final Scenario scenario = new Scenario();

    @BeforeEach
    void declareQueue() {
        scenario.declare("q", "");
        scenario.statistics.put("q", Map.of(QueueMeasure.CONSUMERS, 2L));
    }

    @Test
    void consumersBehindATemporaryExchangeLoseTheirOnlyRoute() {
        scenario.apply(exchange("x.temporary", "fanout", true, ""));
        scenario.bind("x.temporary", "q", "");
        assertThat(codes(scenario.bind("amq.topic", "x.temporary", "a"))).isEqualTo("route_added");
        scenario.bind("amq.topic", "x.temporary", "b");

        assertThat(codes(scenario.unbind("amq.topic", "x.temporary", "a"))).isEqualTo("route_lost");
        assertThat(sentences(scenario.unbind("amq.topic", "x.temporary", "b")))
                .containsExactly(
                        "1 queue with 2 consumers will lose its only route, because exchange 'amq.topic' loses a binding");
    }

    @Test
    void anExchangeThatClientsCanPublishToRemainsARoute() {
        scenario.apply(exchange("x.a", "fanout", false, ""), exchange("x.b", "fanout", false, ""));
        scenario.bind("x.a", "x.b", "");
        scenario.bind("x.b", "x.a", "");
        scenario.bind("x.b", "q", "");
        scenario.silentQueues.add("q");

        assertThat(sentences(delete("x.a")))
                .containsExactly(
                        "1 queue with an unknown number of consumers will lose a route, because exchange 'x.a' is deleted",
                        "1 exchange will be deleted, so publishing there will fail");
    }

    @Test
    void aSecondBindingOfAFanoutExchangeChangesNothing() {
        scenario.bind("amq.fanout", "q", "a");

        assertThat(scenario.bind("amq.fanout", "q", "b")).isEmpty();
        assertThat(scenario.unbind("amq.fanout", "q", "a")).isEmpty();
    }

    @Test
    void theLastUnbindingDeletesAnAutoDeleteExchange() {
        scenario.apply(exchange("x.temporary", "fanout", true, ""));
        scenario.bind("x.temporary", "q", "");

        assertThat(codes(scenario.unbind("x.temporary", "q", ""))).isEqualTo("only_route_lost exchange_deleted");
    }

    @Test
    void followsAlternateExchanges() {
        scenario.apply(exchange("x.rest", "fanout", false, ""), exchange("x.main", "direct", false, ""));
        assertThat(codes(setAlternate("x.rest"))).isEqualTo("alternate_unroutable setting_changed");
        assertThat(codes(scenario.bind("x.rest", "q", ""))).isEqualTo("route_added alternate_gained");
        scenario.bind("amq.fanout", "q", "");
        assertThat(codes(setAlternate("amq.fanout"))).isEqualTo("route_lost alternate_redirected route_added");
        setAlternate("x.rest");

        assertThat(sentences(delete("x.rest")))
                .first()
                .isEqualTo(
                        "1 exchange will have no queue for unroutable messages, because exchange 'x.rest' is deleted");
        assertThat(codes(scenario.apply(new DefinitionChange.DeletePolicy(VHOST, "alternate"))))
                .isEqualTo("alternate_removed");
    }

    @Test
    void anAlternateExchangeCanCarryDeadLetters() {
        scenario.apply(exchange("x.main", "direct", false, ""));
        scenario.bind("amq.fanout", "q", "");
        setAlternate("amq.fanout");
        scenario.declare("source", "'x-dead-letter-exchange':'x.main'");

        assertThat(codes(scenario.apply(new DefinitionChange.DeletePolicy(VHOST, "alternate"))))
                .isEqualTo("dead_letters_lost[rejected,expired] alternate_lost route_lost");
    }

    @Test
    void deletingAVhostCountsWhatItHoldsAndWhatIsUnknown() {
        List.of("full", "silent", "unused").forEach(name -> scenario.declare(name, ""));
        scenario.statistics.put("full", Map.of(QueueMeasure.MESSAGES, 1_200L));
        scenario.silentQueues.add("silent");
        scenario.connections = 3L;

        assertThat(sentences(scenario.apply(new DefinitionChange.DeleteVhost(VHOST))))
                .containsExactly(
                        "2 queues with at least 1,200 messages will be deleted",
                        "Vhost '/' with 3 connections will be deleted with all its queues, exchanges, policies,"
                                + " parameters and permissions",
                        "2 queues with at least 2 consumers will be deleted, which cancels every consumer",
                        "1 queue without messages or consumers will be deleted");
    }

    @Test
    void aDelayedMessageExchangeTakesItsMessagesAlong() {
        String delayQueue = QueueKind.DELAY_PREFIX + "x.later";
        scenario.apply(
                queue(delayQueue, "'x-queue-type':'quorum'"),
                exchange("x.later", DelayQueue.TYPE, false, "'x-delayed-type':'direct'"));
        scenario.statistics.put(delayQueue, Map.of(QueueMeasure.MESSAGES, 7L));

        assertThat(sentences(delete("x.later"))).startsWith("1 queue with 7 messages will be deleted");
    }

    @Test
    void aShovelOfAnotherVhostStaysAnonymous() {
        VhostName other = new VhostName("secret");
        scenario.apply(new DefinitionChange.PutVhost(new VhostDefinition(other, "", List.of())));
        assertThat(codes(scenario.apply(shovel(VHOST, "own"), shovel(other, "hidden"))))
                .isEqualTo("bridge_changed bridge_changed");

        List<SettingsChange> effects = scenario.apply(new DefinitionChange.DeleteQueue(new QueueName(VHOST, "q")));

        assertThat(sentences(effects))
                .contains(
                        "Shovel 'own' will lose its source, because queue 'q' is deleted",
                        "1 shovel of another vhost will lose its source, because queue 'q' is deleted");
        assertThat(effects.toString()).doesNotContain("secret", "hidden");
        assertThat(codes(scenario.apply(new DefinitionChange.DeleteParameter(VHOST, "shovel", "own"))))
                .isEqualTo("bridge_stopped");
    }

    @Test
    void federationStopsWithItsUpstream() {
        scenario.apply(new DefinitionChange.PutParameter(
                new ParameterDefinition(VHOST, "federation-upstream", "far", parse("'uri':'amqp://far'"), null)));
        assertThat(codes(scenario.put("p", 0, "'federation-upstream-set':'all'")))
                .isEqualTo("bridge_changed setting_changed");

        assertThat(sentences(scenario.apply(new DefinitionChange.DeleteParameter(VHOST, "federation-upstream", "far"))))
                .containsExactly("1 federation link will stop moving messages (upstream 'far')");
    }

    @Test
    void aFederatedExchangeLosesTheMessagesThatWaitAtItsUpstream() {
        DefinitionChange deletion = new DefinitionChange.DeleteParameter(VHOST, "federation-upstream", "far");
        scenario.apply(
                exchange("main", "topic", false, ""),
                upstream("'prefetch-count':1"),
                new DefinitionChange.PutPolicy(policy("p", "main", 0, "'federation-upstream-set':'all'")));

        assertThat(codes(scenario.apply(upstream("'prefetch-count':2")))).isEqualTo("bridge_changed");
        assertThat(codes(scenario.apply(upstream("'message-ttl':60000")))).isEqualTo("bridge_backlog_deleted");
        assertThat(scenario.apply(deletion))
                .map(effect -> effect.severity().code() + ": " + effect.sentence())
                .containsExactly("message_loss: 1 federation link will stop, and delete the messages that wait at the"
                        + " source (upstream 'far')");

        scenario.apply(upstream("'resource-cleanup-mode':'never'"));
        assertThat(codes(scenario.apply(deletion))).isEqualTo("bridge_stopped");
    }

    private static DefinitionChange upstream(String fields) {
        return new DefinitionChange.PutParameter(new ParameterDefinition(
                VHOST, "federation-upstream", "far", parse("'uri':'amqp://far'," + fields), null));
    }

    private static DefinitionChange shovel(VhostName vhost, String name) {
        Map<String, Object> value =
                parse("'src-uri':'amqp://','src-queue':'q','dest-uri':'amqp://far','dest-queue':'q'");
        return new DefinitionChange.PutParameter(new ParameterDefinition(vhost, "shovel", name, value, null));
    }

    private List<SettingsChange> delete(String exchange) {
        return scenario.apply(new DefinitionChange.DeleteExchange(new ExchangeName(VHOST, exchange), false));
    }

    private List<SettingsChange> setAlternate(String name) {
        return scenario.apply(
                new DefinitionChange.PutPolicy(policy("alternate", "main", 0, "'alternate-exchange':'" + name + "'")));
    }
}
