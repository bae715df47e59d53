package io.leveret.node.control.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyValidation;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.resource.broker.PolicyResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class PolicyReportsTest {
    private final List<PolicyDefinition> policies = new ArrayList<>();
    private final List<PolicyDefinition> operatorPolicies = new ArrayList<>();

    @Test
    void inheritingPoliciesGoOnTopAtEqualPriority() {
        add("a-ha", 0, "'ha-mode':'all','max-length':9");
        add("b-hidden", 0, "'expires':5");
        add("limit", 0, "'inherit':true,'max-length':99");
        add("sync", 0, "'inherit':true,'ha-sync-mode':'automatic'");
        add("low", -1, "'inherit':true,'message-ttl':1");

        assertThat(settings(Map.of()))
                .containsExactly(
                        "ha-mode=all policy a-ha", "ha-sync-mode=automatic policy sync", "max-length=99 policy limit");
        assertThat(matcher().forQueue("q").policy()).isEqualTo("limit");
        assertThat(matcher().forQueue("q").mirroring().isSyncAutomatic()).isTrue();
        assertThat(PolicyReports.of(matcher(), queue(Map.of())).policies())
                .extracting(match -> match.name() + ":" + match.reason())
                .containsExactly(
                        "limit:",
                        "sync:",
                        "a-ha:",
                        "b-hidden:policy 'a-ha' has the same priority, sorts first and does not inherit",
                        "low:policy 'a-ha' has a higher priority and does not inherit");
    }

    @Test
    void relatedKeysAreOverriddenTogether() {
        add(
                "base",
                0,
                "'ha-mode':'exactly','ha-params':2,'dead-letter-exchange':'a','dead-letter-routing-key':'k',"
                        + "'federation-upstream-set':'all','delayed-retry-type':'all','delayed-retry-min':1,'delayed-retry-max':2");
        add(
                "top",
                0,
                "'inherit':true,'ha-mode':'all','dead-letter-exchange':'b','federation-upstream':'u','delayed-retry-min':5");

        assertThat(matcher().forQueue("q").definition())
                .containsOnlyKeys(
                        "ha-mode",
                        "dead-letter-exchange",
                        "federation-upstream",
                        "delayed-retry-type",
                        "delayed-retry-min");
        assertThat(PolicyValidation.checkDefinition(Map.of("inherit", true, "ha-params", 2L)))
                .isPresent();
        assertThat(PolicyValidation.checkOperatorDefinition(Map.of("inherit", true)))
                .isPresent();
    }

    @Test
    void unsupportedKeySkipsOnlyItsOwnPolicy() {
        add("ha", 0, "'ha-mode':'all'");
        add("limit", 1, "'inherit':true,'delivery-limit':3");

        assertThat(settings(Map.of())).containsExactly("ha-mode=all policy ha");
        assertThat(PolicyReports.of(matcher(), queue(Map.of()))
                        .policies()
                        .get(0)
                        .reason())
                .contains("classic queue skips", "delayed-retry-type");
        assertThat(settings(Map.of("x-queue-type", "quorum"))).contains("delivery-limit=3 policy limit");
    }

    @Test
    void explainsKeysThatHaveNothingToInherit() {
        add("top", 0, "'inherit':true,'ha-min-in-sync':2,'delayed-retry-type':'all'");

        assertThat(settings(Map.of())).hasSize(2).allMatch(line -> line.contains("has no effect"));
    }

    @Test
    void explainsConflictsWithArgumentsAndOperatorPolicy() {
        add("p", 0, "'ha-mode':'all','max-length':1000,'message-ttl':200,'expires':200,'x-cache-ttl':7");
        operatorPolicies.add(policy("cap", 0, "'max-length':500"));

        assertThat(settings(Map.of("x-message-ttl", 100, "x-expires", 300, "x-cache-ttl", 9, "x-ha-mode", "nodes")))
                .containsExactly(
                        "expires=200 policy p the argument asks for 300; the smaller applies",
                        "ha-mode=all policy p",
                        "max-length=500 operator policy cap the policy asks for 1000; the smaller applies",
                        "message-ttl=100 argument x-message-ttl the policy asks for 200; the smaller applies",
                        "x-cache-ttl=9 argument x-cache-ttl the policy asks for 7; the argument has precedence",
                        "x-ha-mode=nodes argument x-ha-mode");
    }

    @Test
    void onlyConflictingPoliciesTie() {
        add("ha", 0, "'ha-mode':'all'");
        add("a", 0, "'inherit':true,'max-length':1");
        add("b", 0, "'inherit':true,'max-length':2");
        add("c", 0, "'inherit':true,'expires':2");
        PolicyUsages usages = new PolicyUsages(
                policies.stream().collect(Collectors.toMap(PolicyDefinition::name, policy -> policy)),
                List.of(queue(Map.of())));

        assertThat(policies)
                .map(usages::usageOf)
                .allMatch(usage -> usage.applied() == 1)
                .map(usage -> usage.ties().size())
                .containsExactly(0, 1, 1, 0);
        assertThat(Feature.requiredBy(policies.get(1))).containsExactly(Feature.POLICY_INHERITANCE);
    }

    private void add(String name, int priority, String keys) {
        policies.add(policy(name, priority, keys));
    }

    private static PolicyDefinition policy(String name, int priority, String keys) {
        String json = "{'pattern':'','priority':" + priority + ",'definition':{" + keys + "}}";
        return PolicyResource.parse(new VhostName("/"), name, Json.MAPPER.readTree(json.replace('\'', '"')), false);
    }

    private PolicyMatcher matcher() {
        return new PolicyMatcher(policies, operatorPolicies);
    }

    private static QueueDefinition queue(Map<String, Object> arguments) {
        return new QueueDefinition(QueueName.of("/", "q"), true, false, false, arguments);
    }

    private List<String> settings(Map<String, Object> arguments) {
        return PolicyReports.of(matcher(), queue(arguments)).settings().stream()
                .map(setting -> String.join(
                                " ",
                                setting.key() + "=" + setting.value(),
                                setting.source(),
                                setting.name(),
                                setting.note())
                        .strip())
                .toList();
    }
}
