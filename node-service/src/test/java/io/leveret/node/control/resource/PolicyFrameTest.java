package io.leveret.node.control.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.resource.broker.PolicyResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** The fields of a policy besides its definition: their types and error texts. */
class PolicyFrameTest {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    @Test
    void priorityAndApplyToHaveDefaults() {
        PolicyDefinition policy = policy("");
        assertThat(policy.priority()).isZero();
        assertThat(policy.applyTo()).isEqualTo(ApplyTo.ALL);
    }

    @Test
    void honoursMisspeltApplyTo() {
        assertThat(policy(",\"apply_to\":\"quorum_queues\"").applyTo().word()).isEqualTo("quorum_queues");
        assertThat(policy(",\"applyTo\":\"queues\",\"apply-to\":\"all\"").applyTo())
                .isEqualTo(ApplyTo.ALL);
    }

    @ParameterizedTest
    @CsvSource({"queues,alternate-exchange", "exchanges,dead-letter-exchange", "quorum_queues,ha-mode"})
    void ignoresMisspeltApplyToThatWouldDisableKey(String scope, String key) {
        String definition = ",\"definition\":{\"" + key + "\":\"all\"}";

        assertThat(policy(definition + ",\"apply_to\":\"" + scope + "\"").applyTo())
                .isEqualTo(ApplyTo.ALL);
        assertThat(policy(definition + ",\"apply-to\":\"" + scope + "\"")
                        .applyTo()
                        .word())
                .isEqualTo(scope);
    }

    @ParameterizedTest
    @CsvSource({"990,990", "-5,-5", "2.5,2", "-2.5,-2"})
    void everyNumberIsAValidPriority(String given, int taken) {
        assertThat(policy(",\"priority\":" + given).priority()).isEqualTo(taken);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\u0001',
            value = {
                ",\"priority\":\"5\"    | priority should be a number, actually was <<\"5\">>",
                ",\"priority\":true     | priority should be a number, actually was true",
                ",\"priority\":null     | priority should be a number, actually was null",
                ",\"priority\":1e300    | priority should be a number, actually was",
                ",\"apply-to\":\"queue\"| apply-to 'queue' unrecognised; should be 'queues', 'exchanges' or 'all'",
                ",\"apply-to\":null     | apply-to 'null' unrecognised; should be 'queues', 'exchanges' or 'all'",
                ",\"apply-to\":5        | apply-to '5' unrecognised; should be 'queues', 'exchanges' or 'all'",
                ",\"pattern\":5         | pattern should be a binary but was 5",
                ",\"pattern\":null      | pattern should be a binary but was null",
                ",\"definition\":[]     | definition should be an object, actually was []",
                ",\"definition\":\"x\"  | definition should be an object, actually was \"x\"",
            })
    void whatIsNotIsRefusedInWordsThatUsersKnow(String fields, String sentence) {
        assertThatThrownBy(() -> policy(fields))
                .isInstanceOf(ControlApiException.class)
                .hasMessageContaining(sentence);
    }

    private static PolicyDefinition policy(String fields) {
        String json = "{\"pattern\":\"^x\",\"definition\":{\"max-length\":1}" + fields + "}";
        return PolicyResource.parse(new VhostName("/"), "p", JSON.readTree(json), false);
    }
}
