package io.leveret.node.bridge.federation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.node.bridge.plan.UpstreamBinding;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BindingPropagatorTest {
    private static final ExchangeName EVENTS = new ExchangeName(new VhostName("/"), "events");

    private static BindingDefinition binding(Map<String, Object> arguments) {
        return new BindingDefinition(
                EVENTS, new BindingDefinition.Destination(BindingDefinition.Kind.QUEUE, "q"), "key", arguments);
    }

    private static Set<UpstreamBinding> upstream(String cluster, int hopsMax, Map<String, Object> arguments) {
        return new BindingPropagator(cluster, EVENTS, "A", hopsMax).upstreamBindings(List.of(binding(arguments)));
    }

    private static List<?> way(Set<UpstreamBinding> bindings) {
        return (List<?>) bindings.iterator().next().arguments().get("x-bound-from");
    }

    @Test
    void anUpstreamLearnsWhoseBindingItIsAndHowFarItMayGo() {
        Set<UpstreamBinding> bindings = upstream("north", 2, Map.of("x-match", "all"));
        assertThat(bindings).singleElement().satisfies(each -> {
            assertThat(each.key()).isEqualTo("key");
            assertThat(each.arguments()).containsEntry("x-match", "all");
        });
        assertThat(way(bindings))
                .isEqualTo(List.of(Map.of("cluster-name", "north", "vhost", "/", "exchange", "/:events A", "hops", 2)));
    }

    /** Otherwise bindings in a ring of brokers would breed for ever. */
    @Test
    void aBindingGoesNoFurtherThanItsHops() {
        Set<UpstreamBinding> first = upstream("north", 2, Map.of());
        Set<UpstreamBinding> second =
                upstream("south", 5, first.iterator().next().arguments());
        assertThat(way(second)).hasSize(2);
        assertThat(((Map<?, ?>) way(second).get(0)).get("hops")).isEqualTo(1);
        assertThat(upstream("east", 5, second.iterator().next().arguments())).isEmpty();
    }
}
