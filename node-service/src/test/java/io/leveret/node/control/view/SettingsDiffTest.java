package io.leveret.node.control.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.control.http.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

class SettingsDiffTest {
    private static final VhostName VHOST = new VhostName("/");
    private static final String RETRY = "'delayed-retry-type':'all','delayed-retry-min':100";

    private DefinitionsImage image = DefinitionsImage.EMPTY;

    @BeforeEach
    void declareQueues() {
        apply(new DefinitionChange.PutVhost(new VhostDefinition(VHOST, "", List.of())));
        List.of("q1", "q2", "dead").forEach(name -> declare(name, ""));
    }

    @Test
    void groupsEqualChangesAndNamesTheirPolicy() {
        put("retry", 0, RETRY);

        assertThat(put("unique", 1, "'x-message-deduplication':true"))
                .map(SettingsChange::sentence)
                .containsExactly(
                        "2 queues lose delayed-retry-type and delayed-retry-min, which came from 'retry'",
                        "2 queues gain x-message-deduplication = true from 'unique'");
    }

    @Test
    void movingAValueToAnotherPolicyChangesNothing() {
        put("old", 0, RETRY);

        assertThat(put("new", 1, RETRY)).isEmpty();
    }

    @Test
    void reportsAPolicyThatStartsToSkipClassicQueues() {
        put("ha", 0, "'ha-mode':'all'");

        assertThat(put("ha", 0, "'ha-mode':'all','delivery-limit':5"))
                .map(SettingsChange::sentence)
                .containsExactly("2 queues lose ha-mode, which came from 'ha'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'max-length':5 | 'max-length':4 | true
            'max-length':5 | 'max-length':6 | false
            'max-length':5 | 'max-length':4,'overflow':'reject-publish' | false
            'max-length':5 | 'consumer-timeout':5 | false
            'queue-mode':'lazy' | 'message-ttl':5 | true
            'ha-mode':'exactly','ha-params':2 | 'ha-mode':'all','ha-sync-mode':'automatic' | false
            'ha-mode':'all' | 'ha-mode':'exactly','ha-params':2 | true
            'ha-mode':'all' | 'ha-mode':'all','ha-promote-on-shutdown':'always' | true
            'x-message-deduplication':true | 'x-message-deduplication':false | true
            'x-deduplication-header':'a' | 'x-deduplication-header':'b' | true
            """)
    void judgesTheDirectionOfAChange(String before, String after, boolean isRisky) {
        put("p", 0, before);

        assertThat(put("p", 0, after).get(0).isRisky()).isEqualTo(isRisky);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            | | discarded at the delivery-limit
            missing | | exchange 'missing' does not exist
            amq.fanout | | has no matching binding to a queue
            amq.topic | other | has no matching binding to a queue
            amq.topic | dead.letter |
            amq.topic | |
            `` | dead |
            `` | missing | queue 'missing' does not exist
            `` | q1 | return to the queue that they left
            """)
    void checksThatDeadLettersReachAQueue(String exchange, String key, String problem) {
        bindDeadLetterQueue();

        List<SettingsChange> changes = put(
                "retry",
                0,
                RETRY + ",'delivery-limit':5,'dead-letter-strategy':'at-least-once'"
                        + (exchange == null ? "" : ",'dead-letter-exchange':'" + exchange + "'")
                        + (key == null ? "" : ",'dead-letter-routing-key':'" + key + "'"));

        if (problem == null) {
            assertThat(changes).isNotEmpty().noneMatch(SettingsChange::isRisky);
        } else {
            assertThat(changes.get(0).sentence()).endsWith(problem);
        }
    }

    @Test
    void reportsARouteThatEndsWithoutAPolicyChange() {
        put("p", 0, "'dead-letter-exchange':'amq.topic'");
        DefinitionsImage unbound = image;
        bindDeadLetterQueue();

        assertThat(SettingsDiff.between(image, unbound))
                .map(SettingsChange::effect)
                .containsExactly("unroutable");
        assertThat(SettingsDiff.between(unbound, unbound)).isEmpty();
        assertThat(SettingsDiff.between(DefinitionsImage.EMPTY, unbound))
                .map(SettingsChange::effect)
                .containsExactly("unroutable");
    }

    @Test
    void reportsAlternateExchangeThatLosesItsQueue() {
        apply(new DefinitionChange.PutPolicy(new PolicyDefinition(
                VHOST, "p", "direct", ApplyTo.EXCHANGES, 0, parse("'alternate-exchange':'amq.topic'"))));
        DefinitionsImage unbound = image;
        bindDeadLetterQueue();

        assertThat(SettingsDiff.between(image, unbound))
                .map(SettingsChange::sentence)
                .containsExactly("1 exchange would have no queue for unroutable messages:"
                        + " exchange 'amq.topic' has no matching binding to a queue");
        assertThat(SettingsDiff.between(unbound, image)).isEmpty();
        assertThat(SettingsDiff.between(unbound, unbound)).isEmpty();
    }

    @Test
    void skipsAQueueWhoseArgumentWins() {
        declare("q3", "'x-max-length':1");

        assertThat(put("p", 0, "'max-length':5")).flatMap(SettingsChange::names).containsExactly("q1", "q2");
    }

    private void bindDeadLetterQueue() {
        apply(new DefinitionChange.Bind(new BindingDefinition(
                new ExchangeName(VHOST, "amq.topic"), RoutingGraph.queue("dead"), "dead.*", Map.of())));
    }

    private void declare(String name, String arguments) {
        apply(new DefinitionChange.DeclareQueue(
                new QueueDefinition(new QueueName(VHOST, name), true, false, false, parse(arguments)), null));
    }

    private List<SettingsChange> put(String name, int priority, String keys) {
        return apply(new DefinitionChange.PutPolicy(
                new PolicyDefinition(VHOST, name, "^q", ApplyTo.ALL, priority, parse(keys))));
    }

    private List<SettingsChange> apply(DefinitionChange change) {
        DefinitionsImage before = image;
        image = change.applyTo(image).image();
        return SettingsDiff.between(before, image);
    }

    private static Map<String, Object> parse(String fields) {
        return Json.toMap(JsonMapper.shared().readTree("{" + fields.replace('\'', '"') + "}"));
    }
}
