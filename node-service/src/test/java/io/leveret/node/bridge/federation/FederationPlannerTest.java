package io.leveret.node.bridge.federation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.Plans;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.QueueOwner;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FederationPlannerTest {
    private static final VhostName VHOST = new VhostName("/");

    private final FederationPlanner federation = new FederationPlanner();
    private DefinitionsImage image = DefinitionsImage.EMPTY;

    private void apply(DefinitionChange change) {
        DefinitionChange.AppliedChange applied = change.applyTo(image);
        assertThat(applied.outcome().isRefused()).as("%s", applied.outcome()).isFalse();
        image = applied.image();
    }

    private void parameter(String component, String name, Object value) {
        apply(new DefinitionChange.PutParameter(new ParameterDefinition(VHOST, component, name, value, null)));
    }

    private void upstream(String name, String host) {
        parameter(UpstreamReader.UPSTREAM, name, Map.of("uri", "amqp://" + host));
    }

    private void policy(String pattern, Map<String, Object> definition) {
        apply(new DefinitionChange.PutPolicy(new PolicyDefinition(VHOST, "p", pattern, ApplyTo.ALL, 0, definition)));
    }

    private void exchange(String name, boolean isInternal) {
        apply(new DefinitionChange.DeclareExchange(
                new ExchangeDefinition(new ExchangeName(VHOST, name), "topic", true, false, isInternal, Map.of())));
    }

    private void queue(String name, boolean isExclusive) {
        apply(new DefinitionChange.DeclareQueue(
                new QueueDefinition(new QueueName(VHOST, name), !isExclusive, isExclusive, false, Map.of()),
                isExclusive ? new QueueOwner(new NodeName("rabbit1@localhost"), 1, 1) : null));
    }

    private Plans plans() {
        Plans plans = new Plans();
        federation.plan(image, plans);
        return plans;
    }

    /** Each as {@code name < upstream}. */
    private List<String> links() {
        return plans().byTask().values().stream()
                .map(FederationLink.class::cast)
                .map(each -> each.name() + " < " + each.upstream().name())
                .toList();
    }

    @BeforeEach
    void declare() {
        apply(new DefinitionChange.PutVhost(new VhostDefinition(VHOST, "", List.of())));
        exchange("x", false);
        queue("q", false);
        upstream("north", "n");
        upstream("south", "s");
        upstream("east", "e");
    }

    @Test
    void aPolicyNamesOneUpstreamASetOrAPattern() {
        assertThat(links()).as("without a policy").isEmpty();
        policy("^[xq]$", Map.of("federation-upstream", "north"));
        assertThat(links()).containsExactlyInAnyOrder("x < north", "q < north");
        policy("^x$", Map.of("federation-upstream-set", "all"));
        assertThat(links()).containsExactlyInAnyOrder("x < north", "x < south", "x < east");
        policy("^x$", Map.of("federation-upstream-pattern", "th$"));
        assertThat(links()).containsExactlyInAnyOrder("x < north", "x < south");
        parameter(UpstreamReader.SET, "some", List.of(Map.of("upstream", "east"), Map.of("upstream", "nosuch")));
        policy("^x$", Map.of("federation-upstream-set", "some"));
        assertThat(links()).containsExactly("x < east");
    }

    @Test
    void aSetMayNameAnUpstreamTwiceWithDifferentExchanges() {
        parameter(
                UpstreamReader.SET,
                "both",
                List.of(Map.of("upstream", "north"), Map.of("upstream", "north", "exchange", "other")));
        policy("^x$", Map.of("federation-upstream-set", "both"));
        assertThat(plans().byTask().values())
                .extracting(each -> ((FederationLink.ExchangeLink) each).remoteName())
                .containsExactlyInAnyOrder("x", "other");
    }

    @Test
    void internalExchangesTheDefaultExchangeAndExclusiveQueuesHaveNoLinks() {
        exchange("internal", true);
        queue("mine", true);
        policy("", Map.of("federation-upstream", "north"));
        assertThat(links()).contains("x < north", "q < north", "amq.topic < north");
        assertThat(links()).doesNotContain("internal < north", "mine < north", " < north");
    }

    @Test
    void aLinkEndsWithItsPolicyItsUpstreamOrItsQueue() {
        policy("^[xq]$", Map.of("federation-upstream", "north"));
        apply(new DefinitionChange.DeleteQueue(new QueueName(VHOST, "q")));
        assertThat(links()).containsExactly("x < north");
        policy("^x$", Map.of("max-length", 5L));
        assertThat(links()).isEmpty();
        policy("^x$", Map.of("federation-upstream", "north"));
        assertThat(links()).hasSize(1);
        apply(new DefinitionChange.DeleteParameter(VHOST, UpstreamReader.UPSTREAM, "north"));
        assertThat(links()).isEmpty();
    }

    /** A bridge keeps running while its plan is unchanged, and restarts otherwise. */
    @Test
    void onlyTheLinksOfAChangedUpstreamGetAnotherPlan() {
        policy("^x$", Map.of("federation-upstream-set", "all"));
        Map<String, BridgePlan> before = plans().byTask();
        upstream("north", "elsewhere");
        Map<String, BridgePlan> after = plans().byTask();
        assertThat(after.keySet()).isEqualTo(before.keySet());
        assertThat(after.entrySet())
                .filteredOn(each -> !Objects.equals(each.getValue(), before.get(each.getKey())))
                .singleElement()
                .extracting(each -> each.getValue().source().addresses())
                .asString()
                .contains("amqp://elsewhere");
        assertThat(after.values())
                .allMatch(each -> each.target().addresses().equals(List.of(BrokerAddress.local(VHOST))));
    }

    @Test
    void aStoredDefinitionThatIsNotValidFailsOnlyItsOwnLinks() {
        parameter(UpstreamReader.UPSTREAM, "south", Map.of("uri", "amqp://s/%zz"));
        policy("^x$", Map.of("federation-upstream-set", "all"));
        assertThat(links()).containsExactlyInAnyOrder("x < north", "x < east");
        assertThat(plans().failures())
                .map(FederationReport::view)
                .singleElement()
                .satisfies(link -> {
                    assertThat(List.of(link.exchange(), link.upstream(), link.status()))
                            .containsExactly("x", "south", "error");
                    assertThat(link.error()).contains("invalid upstream: uri has invalid percent-encoding");
                });

        parameter(UpstreamReader.SET, "odd", List.of("north"));
        policy("^q$", Map.of("federation-upstream-set", "odd"));
        assertThat(plans().failures()).singleElement().asString().contains("upstream set 'odd'");

        policy("^q$", Map.of("federation-upstream-pattern", "("));
        assertThat(plans().failures()).singleElement().asString().contains("federation-upstream-pattern of policy 'p'");
    }
}
