package io.leveret.admin.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.web.form.DefinitionRow;
import io.leveret.admin.web.text.Json;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.PolicyValidation;
import io.leveret.model.definition.PolicyValues;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PolicyFormTest {
    @Test
    void valuesAreConvertedToTheirType() {
        PolicyForm form = form(
                row("ha-mode", "nodes"),
                row("ha-params", "rabbit1@a, rabbit2@a"),
                row("message-ttl", " 60000 "),
                row("ha-replace-lost", "false"));
        assertThat(form.validate(false).faults()).isEmpty();
        assertThat(form.body())
                .isEqualTo(Map.of(
                        "pattern",
                        "^x",
                        "apply-to",
                        "queues",
                        "priority",
                        7,
                        "definition",
                        Map.of(
                                "ha-mode",
                                "nodes",
                                "ha-params",
                                List.of("rabbit1@a", "rabbit2@a"),
                                "message-ttl",
                                60000L,
                                "ha-replace-lost",
                                false)));
    }

    @Test
    void everyKeyThatTakesANumberIsReadAsOneAndNoOtherIs() {
        for (PolicyKey constant : PolicyKey.values()) {
            String key = constant.key();
            if (!key.equals("ha-mode")) {
                for (Object value : List.of(2L, "2")) {
                    Map<String, Object> definition = new HashMap<>(Map.of("ha-mode", "exactly", "ha-params", 2L));
                    definition.put(key, value);
                    if (PolicyValidation.checkDefinition(definition).isEmpty()) {
                        PolicyForm form = form(definition.entrySet().stream()
                                .map(each -> row(each.getKey(), each.getValue().toString()))
                                .toArray(String[][]::new));
                        assertThat(form.body()).as(key).containsEntry("definition", PolicyValues.parse(definition));
                    }
                }
            }
        }
    }

    @Test
    void theFocusGoesToWhatIsStillMissing() {
        assertThat(form(row("ha-mode", "all")).add("max-length=").nextField()).isEqualTo("e-v2");
        assertThat(PolicyForm.empty("/", "all").add("ha-mode=all").nextField()).isEqualTo("e-name");
        assertThat(form(row("ha-mode", "all")).remove(1).nextField()).isEqualTo("e-k1");
        assertThat(form(row("ha-mode", "all")).nextField()).isEqualTo("e-save");
    }

    @Test
    void aListMayBeJson() {
        PolicyForm form = form(row("ha-mode", "nodes"), row("ha-params", " ['rabbit1@a', \"rabbit2@a\",] "));
        assertThat(form.validate(false).faults()).isEmpty();
        assertThat(form.body().get("definition"))
                .isEqualTo(Map.of("ha-mode", "nodes", "ha-params", List.of("rabbit1@a", "rabbit2@a")));
        assertThat(form(row("ha-mode", "nodes"), row("ha-params", "[rabbit1@a]"))
                        .validate(false)
                        .faults())
                .extracting(PolicyForm.FieldError::sentence)
                .containsExactly("ha-params: “[rabbit1@a]” is not a JSON list: line 1, column 2: unexpected 'rabbit1', "
                        + "expected a value; a text needs quotes.");
    }

    @Test
    void aButtonWithHaModeReplacesOnlyMirroringKeys() {
        PolicyForm form = form(row("ha-mode", "nodes"), row("ha-params", "a, b"), row("max-length", "5"))
                .add("ha-mode=all; ha-sync-mode=automatic");
        assertThat(form.rows())
                .extracting(DefinitionRow::key)
                .containsExactly("max-length", "ha-mode", "ha-sync-mode", "");
        assertThat(form.add("ha-mode=exactly; ha-params=2; ha-sync-mode=automatic")
                        .body()
                        .get("definition"))
                .isEqualTo(
                        Map.of("max-length", 5L, "ha-mode", "exactly", "ha-params", 2L, "ha-sync-mode", "automatic"));
    }

    @Test
    void aSingleKeyIsAddedOnceWithItsType() {
        PolicyForm form = form(row("ha-mode", "all")).add("message-ttl=").add("message-ttl=");
        assertThat(form.rows()).extracting(DefinitionRow::key).containsExactly("ha-mode", "message-ttl", "");
        assertThat(form.rows().get(1).type()).isEqualTo(DefinitionRow.Type.NUMBER);
        assertThat(form.remove(1).rows()).extracting(DefinitionRow::key).containsExactly("message-ttl", "");
    }

    @Test
    void eachErrorBelongsToItsField() {
        PolicyForm form = new PolicyForm(
                        "/",
                        " ",
                        "^(x",
                        "queues",
                        "high",
                        List.of(
                                DefinitionRow.of("ha-mode", "exactly", DefinitionRow.Type.STRING),
                                DefinitionRow.of("ha-params", "0", DefinitionRow.Type.STRING)),
                        List.of())
                .validate(false);
        assertThat(form.faults())
                .extracting(PolicyForm.FieldError::field)
                .containsExactly("e-name", "e-pat", "e-prio", "e-v1");
        assertThat(form.fault("e-pat")).contains("missing )");
        assertThat(form.fault("e-v1")).contains("ha-mode=\"exactly\" takes an integer");
        assertThat(form.rows().get(0).error()).endsWith("takes an integer, 0 given");
        assertThat(form.rows().get(1).value()).isEqualTo("0");
    }

    @Test
    void valuesOfAWrongTypeAreReportedFirst() {
        PolicyForm form = form(row("message-ttl", "soon"), row("", "5"), row("ha-replace-lost", "b"))
                .validate(false);
        assertThat(form.faults())
                .extracting(PolicyForm.FieldError::sentence)
                .containsExactly(
                        "message-ttl: “soon” is not a number.",
                        "Row 2: a value without a key.",
                        "ha-replace-lost: a Boolean is true or false; “b” is neither.");
    }

    @Test
    void anOperatorPolicyAcceptsOnlyItsKeys() {
        assertThat(form(row("max-length", "5")).validate(true).isFaulty()).isFalse();
        assertThat(form(row("queue-mode", "lazy")).validate(true).isFaulty()).isTrue();
    }

    @Test
    void everyPresetInheritsAndIsValidForClassicQueues() {
        for (PolicyPreset preset : PolicyPreset.values()) {
            PolicyForm form = preset.applyTo(form(row("max-length", "5")), false);

            assertThat(form.validate(false).faults()).as(preset.title()).isEmpty();
            assertThat(form.warnings()).isEmpty();
            assertThat(form.value(PolicyKey.INHERIT)).contains("true");
        }
    }

    @Test
    void aPresetKeepsTheChoicesOfAnExistingPolicy() {
        PolicyForm form = PolicyPreset.RETRY.applyTo(form(row("dead-letter-exchange", "a;b=c")), true);

        assertThat(form.value(PolicyKey.DEAD_LETTER_EXCHANGE)).contains("a;b=c");
        assertThat(form.nextFieldAfterTask()).isEqualTo("e-v1");
        assertThat(form.has(PolicyKey.INHERIT)).isFalse();
        assertThat(form.has(PolicyKey.DEAD_LETTER_REASONS)).isFalse();
        assertThat(form.has(PolicyKey.DEAD_LETTER_STRATEGY)).isFalse();
    }

    @Test
    void aPresetOpensOnlyTheDefaultPriorityOfANewPolicy() {
        PolicyForm typed = form(row("max-length", "5"));

        assertThat(PolicyPreset.LIMIT.applyTo(typed, false).priority()).isEqualTo("7");
        assertThat(PolicyPreset.LIMIT.applyTo(typed.withPriority("0"), true).priority())
                .isEqualTo("0");
        assertThat(PolicyPreset.LIMIT.applyTo(typed.withPriority("0"), false).priority())
                .isEmpty();
    }

    @Test
    void safeMirroringComesFirstFromThreeDataNodes() {
        assertThat(PolicyPreset.offeredFor(2)).startsWith(PolicyPreset.MIRROR_ALL, PolicyPreset.MIRROR_COUNT);
        assertThat(PolicyPreset.offeredFor(3))
                .startsWith(PolicyPreset.MIRROR_SAFE, PolicyPreset.MIRROR_AVAILABLE, PolicyPreset.MIRROR_COUNT);
    }

    @Test
    void safeMirroringIsThePolicyOfTheChecklist() throws Exception {
        PolicyForm form = PolicyPreset.MIRROR_SAFE.applyTo(form(), false);

        assertThat(Files.readString(Path.of("..", "docs/operating/production-checklist.md")))
                .contains(Json.serialize(
                        form.without(List.of(PolicyKey.INHERIT)).body().get("definition")));
        assertThat(PolicyPreset.MIRROR_COUNT.applyTo(form, false).has(PolicyKey.HA_MIN_IN_SYNC))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"^ha\\.", ".*", "", "a\\.", "^x|^ha", "^(ha|x)", "(?i)^HA", "[rs]$", "^(?!(?:ha\\.x)$)ha"})
    void excludingNamesKeepsAllOtherMatches(String pattern) {
        List<String> excluded = List.of("ha.prices", "ha.(a|b)");
        PolicyForm form = PolicyForm.of(Map.of("pattern", pattern)).excluding(excluded);

        for (String name : List.of("ha.prices", "ha.(a|b)", "ha.prices2", "haxprices", "ha.a", "ha.x", "x", "other")) {
            assertThat(PolicyStack.matches(form.pattern(), name))
                    .as("%s on %s", form.pattern(), name)
                    .isEqualTo(PolicyStack.matches(pattern, name) && !excluded.contains(name));
        }
    }

    @Test
    void aDeliveryLimitAloneGetsAWarningUnlessItIsForQuorumQueues() {
        PolicyForm form = form(row("ha-mode", "all"), row("delivery-limit", "5"));

        assertThat(form.warnings()).singleElement().asString().contains("Add delayed-retry-type");
        assertThat(form.add("delayed-retry-type=disabled").warnings()).isEmpty();
        assertThat(form.withApplyTo("quorum_queues").warnings()).isEmpty();
    }

    @Test
    void thePatternOfAQueueEscapesItsName() {
        String queue = "a.b-c_(d|e)*[f]{1}\\E$^<g> #&/";
        PolicyForm form = PolicyForm.of(Map.of("name", "p", "pattern", PolicyForm.exactPattern(queue)))
                .add("ha-mode=all");

        assertThat(form.validate(false).faults()).isEmpty();
        assertThat(queue).matches(form.pattern());
        assertThat(queue.replace('.', 'x')).doesNotContainPattern(form.pattern());
    }

    private static PolicyForm form(String[]... rows) {
        Map<String, String> fields = new LinkedHashMap<>(
                Map.of("in", "/", "name", "p", "pattern", "^x", "apply-to", "queues", "priority", "7"));
        for (int i = 0; i < rows.length; i++) {
            fields.put("key" + (i + 1), rows[i][0]);
            fields.put("value" + (i + 1), rows[i][1]);
        }
        return PolicyForm.of(fields);
    }

    private static String[] row(String key, String value) {
        return new String[] {key, value};
    }
}
