package io.leveret.node.cluster.metadata;

import static io.leveret.node.cluster.metadata.Scenario.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.control.WhatIf;
import io.leveret.model.control.WhatIf.Effect;
import io.leveret.node.cluster.safety.Forecast;
import io.leveret.node.cluster.safety.Forecast.Departure;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForecastTest {
    private static final List<NodeName> VOTERS = List.of(n("a"), n("b"), n("c"));

    private final Scenario s = new Scenario();

    @BeforeEach
    void start() {
        VOTERS.forEach(each -> s.up(each.value(), 1));
    }

    private Forecast without(Departure departure, String... nodes) {
        return new Forecast(
                s.image, departure, Stream.of(nodes).map(Scenario::n).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "ha-promote-on-failure, always, LOSS, true, INCOMPLETE",
        "ha-promote-on-failure, always, STOP, true, STOPS",
        "ha-promote-on-failure, always, STOP, false, DELETED",
        "ha-promote-on-failure, when-synced, LOSS, true, STOPS",
        "ha-promote-on-shutdown, always, STOP, true, INCOMPLETE"
    })
    void thePolicyDecidesWithoutASynchronisedMirror(
            String key, String value, Departure departure, boolean isDurable, Effect expected) {
        s.policy(Map.of("ha-mode", "all", key, value));
        s.declare("q", isDurable, "a");
        s.open("q");
        s.add("q", "b");
        assertThat(without(departure, "a").effectOn(s.queue("q"))).isEqualTo(expected);
        assertThat(without(departure, "b").effectOn(s.queue("q"))).isEqualTo(Effect.NONE);
        s.join("q", "b");
        assertThat(without(departure, "a").effectOn(s.queue("q"))).isEqualTo(Effect.FAILS_OVER);
    }

    @Test
    void aReturnedNodeIsCriticalUntilItsMessagesAreMerged() {
        s.policy(Map.of("ha-mode", "all"));
        s.declare("q", true, "a");
        s.open("q");
        s.add("q", "b");
        s.down("a", 1);
        s.open("q");
        s.up("a", 2);
        assertThat(without(Departure.STOP, "a").mirrorCritical()).hasSize(1);
        s.merged("q", "a");
        assertThat(without(Departure.STOP, "a").mirrorCritical()).isEmpty();
    }

    @Test
    void theLossOfAMirrorCanBlockPublishers() {
        s.policy(Map.of("ha-mode", "exactly", "ha-params", 2L, "ha-min-in-sync", 2L));
        s.declare("q", true, "a", "b");
        assertThat(without(Departure.LOSS, "b").effectOn(s.queue("q"))).isEqualTo(Effect.NACKS);
    }

    @Test
    void exclusiveQueuesAreNoHarmButTheLossOfTheMajorityIs() {
        s.declareExclusive("reply", "a", 1);
        assertThat(without(Departure.LOSS, "a").report(VOTERS).isSafe()).isTrue();
        assertThat(without(Departure.LOSS, "a", "b").report(VOTERS).isSafe()).isFalse();
    }

    @Test
    void allQueuesAreCountedAndTheFirstAreNamed() {
        IntStream.rangeClosed(0, WhatIf.NAMED_MAX).forEach(each -> s.declare("q" + each, true, "a"));
        WhatIf.Affected stopping =
                without(Departure.STOP, "a").report(VOTERS).effects().get(0);
        assertThat(stopping.summary()).isEqualTo("101 queues would stop until a node returns");
        assertThat(stopping.queues()).hasSize(WhatIf.NAMED_MAX);
    }
}
