package io.leveret.node.control.effects;

import static io.leveret.node.control.effects.Scenario.sentences;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Previews for an MQTT session, next to a queue that differs only in its name. */
class SessionEffectsTest {
    private final Scenario scenario = new Scenario();

    @BeforeEach
    void declareQueues() {
        scenario.apply(new DefinitionChange.SetFeatureFlag(Feature.MQTT_SESSIONS.flag(), true));
        scenario.declare("mqtt-other", "");
        scenario.declare("mqtt-subscription-aqos1", "");
    }

    private List<String> put(String pattern, String keys) {
        return sentences(scenario.apply(new DefinitionChange.PutPolicy(Scenario.policy("p", pattern, 0, keys))));
    }

    @Test
    void deletingAPolicyUnmirrorsOnlyTheOtherQueue() {
        put("^mqtt-", "'ha-mode':'exactly','ha-params':3,'ha-sync-mode':'automatic'");

        assertThat(sentences(scenario.apply(new DefinitionChange.DeletePolicy(Scenario.VHOST, "p"))))
                .filteredOn(sentence -> sentence.contains("no longer be mirrored"))
                .singleElement()
                .asString()
                .startsWith("1 queue ");
    }

    @Test
    void policyIsComparedWithTheDefault() {
        assertThat(put("qos1", "'ha-mode':'exactly','ha-params':2"))
                .anyMatch(sentence -> sentence.contains("will have only 2 replicas"))
                .anyMatch(sentence -> sentence.contains("will no longer synchronise new mirrors"))
                .anyMatch(sentence -> sentence.contains("may promote an unsynchronised mirror after a failure"));
    }

    @Test
    void policyWithoutHaModeChangesNoMirrors() {
        assertThat(put("qos1", "'max-length':5")).noneMatch(sentence -> sentence.matches(".*(mirror|replica).*"));
    }
}
