package io.leveret.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.control.WhatIf.Effect;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.core.Seams;
import io.leveret.node.cluster.safety.Forecast;
import io.leveret.node.cluster.safety.Forecast.Departure;
import io.leveret.node.cluster.safety.Safety;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Random faults leave a queue in some state. The test asks for a {@link Forecast}, takes those nodes away, and compares the
 * forecast with the messages that the next leader really has.
 */
class ForecastSimulationTest {
    private static final Seeds SEEDS = new Seeds(ForecastSimulationTest.class, "sim", 600);
    private static final int CALM_STEPS = 3_000;

    /** @param lacksMessages whether the next leader lacks some of the former one's */
    private record Round(Effect predicted, boolean lacksMessages) {}

    @Test
    void noForecastIsMoreHopefulThanWhatHappens() {
        Map<Round, Long> rounds = SEEDS.all().stream()
                .flatMap(seed -> SEEDS.run(seed, ForecastSimulationTest::round).stream())
                .collect(Collectors.groupingBy(each -> each, Collectors.counting()));
        System.out.println(rounds);
        if (!SEEDS.isTraced()) {
            assertThat(rounds)
                    .containsKeys(
                            new Round(Effect.INCOMPLETE, true),
                            new Round(Effect.FAILS_OVER, false),
                            new Round(Effect.STOPS, false));
        }
    }

    private static Optional<Round> round(long seed) {
        SimulatedCluster cluster = new SimulatedCluster(seed, new Seams(List.of()), SEEDS.isTraced());
        cluster.build();
        for (int step = cluster.random.nextInt(1_000); step > 0; step--) {
            cluster.faultyStep();
        }
        cluster.calm(CALM_STEPS);
        ClusterImage image = cluster.metadata.newest();
        QueuePlacement queue = image.placement(SimulatedCluster.QUEUE);
        // Before the leader is quiet, it has messages that are not confirmed.
        if (queue == null
                || !queue.isOpened()
                || cluster.metadata.isBusy()
                || !cluster.leadingReplica().leader.isQuiet()) {
            return Optional.empty();
        }
        List<MessageId> backlog = new ArrayList<>();
        cluster.leadingReplica().state.queue().live().forEach(entry -> backlog.add(entry.id()));
        List<SimulatedNode> going = new ArrayList<>(cluster.nodes.stream()
                .filter(each -> each.isAlive && cluster.random.nextInt(4) < (queue.isLedBy(each.name) ? 3 : 1))
                .toList());
        List<NodeName> names = going.stream().map(each -> each.name).toList();
        Departure departure = cluster.random.nextInt(3) == 0 ? Departure.STOP : Departure.LOSS;
        Forecast forecast = new Forecast(image, departure, names);
        if (queue.inSync().equals(queue.nodes()) && queue.abandoned().isEmpty() && !names.containsAll(queue.nodes())) {
            assertThat(forecast.effectOn(queue)).as("with all mirrors in sync").isIn(Effect.NONE, Effect.FAILS_OVER);
            assertThat(forecast.mirrorCritical()).isEmpty();
        }

        // The cluster may notice the nodes in any order.
        Collections.shuffle(going, cluster.random);
        for (SimulatedNode each : going) {
            each.crash();
            cluster.apply(
                    departure == Departure.STOP
                            ? new ClusterCommand.NodeLeaving(each.name, each.boot)
                            : new ClusterCommand.NodeDown(each.name, each.boot));
        }
        cluster.calm(CALM_STEPS);
        return Optional.of(compare(forecast, queue, backlog, cluster));
    }

    private static Round compare(
            Forecast forecast, QueuePlacement before, List<MessageId> backlog, SimulatedCluster cluster) {
        Effect predicted = forecast.effectOn(before);
        QueuePlacement after = cluster.metadata.newest().placement(before.incarnation());
        boolean isLed = after != null && after.leader() != null;
        boolean lacksMessages =
                isLed && !backlog.stream().allMatch(id -> Seams.knows(cluster.leadingReplica().state, id));
        if (!isLed) {
            assertThat(predicted).isLessThanOrEqualTo(after == null ? Effect.DELETED : Effect.STOPS);
        } else if (lacksMessages) {
            assertThat(predicted).isEqualTo(Effect.INCOMPLETE);
            assertThat(new Safety(cluster.metadata.newest()).incomplete()).isNotEmpty();
        } else {
            assertThat(predicted).isNotIn(Effect.DELETED, Effect.STOPS);
        }
        if (!isLed || lacksMessages) {
            assertThat(forecast.mirrorCritical()).as("the health check").containsExactly(before);
        }
        return new Round(predicted, lacksMessages);
    }
}
