package io.leveret.node.control.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.model.timeline.ClusterEvent;
import io.leveret.model.timeline.QueueSet;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.control.timeline.ClusterEventDetector.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The nodes a, b and c apply the same commands. */
class ClusterEventDetectorTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");
    private static final NodeName C = new NodeName("c");

    private final List<ClusterEventDetector> nodes = new ArrayList<>(Stream.of(A, B, C)
            .map(node -> new ClusterEventDetector(node, 1, t -> t, evicted -> "is too slow"))
            .toList());
    private final List<Event> reported = new ArrayList<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private long now;

    @BeforeEach
    void form() {
        List.of(A, B, C).forEach(node -> up(node, 1));
        vhost("v");
        reported.clear();
    }

    @Test
    void aFailoverOfTenThousandQueuesIsOneEventWithTheSameIdOnEveryNode() {
        for (int i = 0; i < 10_000; i++) {
            declare("v", "q" + i, true, A, B);
        }
        apply(new ClusterCommand.NodeDown(A, 1));
        pause();

        assertThat(reported).hasSize(6);
        assertThat(reported.stream().distinct())
                .extracting(Event::kind)
                .containsExactly(ClusterEvent.DOWN, ClusterEvent.FAILOVER);
        assertThat(reported.get(1).queues())
                .containsExactly(new QueueSet("promoted", "v", 10_000, List.of("q0", "q1", "q10", "q100", "q1000")));
    }

    @Test
    void olderMessagesAreBackOnlyWithTheLastReplicaThatMayHaveThem() {
        QueueName queue = declare("v", "q", true, A);
        for (NodeName mirror : List.of(B, C)) {
            apply(new ClusterCommand.AddReplica(List.of(new ClusterCommand.AddReplica.Step(
                    placement(queue).incarnation(), mirror, placement(queue).version()))));
        }
        apply(new ClusterCommand.NodeDown(A, 1));
        merge(queue, C);
        assertThat(reported).extracting(Event::kind).doesNotContain(ClusterEvent.MERGE);

        up(A, 1);
        merge(queue, A);
        assertThat(reported)
                .filteredOn(each -> each.kind() == ClusterEvent.MERGE)
                .extracting(Event::node)
                .containsExactly(A);
    }

    @Test
    void aRestartOfAllNodesBringsNoOlderMessagesBack() {
        apply(new ClusterCommand.Define(FeatureFlags.changeToEnable(Feature.HOLDER_RELEASE.flag())));
        QueueName queue = declare("v", "q", true, A, B, C);
        List.of(B, C, A).forEach(node -> apply(new ClusterCommand.NodeDown(node, 1)));
        List.of(A, B, C).forEach(node -> up(node, 2));
        List.of(A, B, C).forEach(node -> nodes.add(new ClusterEventDetector(node, 2, t -> t, evicted -> "is slow")));
        assertThat(placement(queue).abandoned()).containsExactly(B, C);

        merge(queue, B);
        merge(queue, C);

        assertThat(reported).extracting(Event::kind).doesNotContain(ClusterEvent.MERGE);
    }

    private void merge(QueueName name, NodeName node) {
        QueuePlacement queue = placement(name);
        apply(new ClusterCommand.MergeDone(
                List.of(new ClusterCommand.MergeDone.Step(queue.incarnation(), node, queue.epoch(), queue.version()))));
        pause();
    }

    @Test
    void temporaryAndDeletedQueuesMakeNoEvent() {
        declare("v", "reply", false, A, B);
        QueueName brief = declare("v", "brief", true, B);
        synchronise(brief, C);
        apply(new ClusterCommand.Delete(List.of(placement(brief).incarnation())));
        apply(new ClusterCommand.NodeDown(A, 1));
        pause();

        assertThat(reported).extracting(Event::kind).containsOnly(ClusterEvent.DOWN);
    }

    @Test
    void synchronisationsAndMovesAreOneEventEachOfOneNode() {
        for (int i = 0; i < 100; i++) {
            QueueName name = declare("v", "q" + i, true, A);
            synchronise(name, C);
            QueuePlacement queue = placement(name);
            apply(new ClusterCommand.Move(
                    List.of(new ClusterCommand.Move.Step(queue.incarnation(), C, queue.epoch(), queue.version()))));
            now += 1_000;
            nodes.forEach(node -> reported.addAll(node.drainFinishedBursts(image, now)));
        }
        pause();

        assertThat(reported)
                .extracting(each -> each.kind() + " " + each.node().value() + " "
                        + each.queues().get(0).count())
                .containsExactlyInAnyOrder("SYNC c 100", "HANDOVER a 100");
    }

    @Test
    void aStartingNodeReportsNothingOfTheLogThatItReplays() {
        declare("v", "unmirrored", true, A);
        nodes.clear();
        nodes.add(new ClusterEventDetector(A, 2, time -> time, evicted -> ""));
        apply(new ClusterCommand.NodeDown(A, 1));
        up(A, 2);

        assertThat(reported).extracting(Event::kind).containsExactly(ClusterEvent.RETURNED, ClusterEvent.RECOVERY);
    }

    @Test
    void aNodeThatLostItsDiskDoesNotSimplyReturn() {
        apply(wiped(A));

        assertThat(reported).extracting(Event::kind).containsOnly(ClusterEvent.WIPED);
    }

    @Test
    void aCommandWithoutEffectHasTheEmptyDelta() {
        assertThat(image.apply(image.index() + 1, new ClusterCommand.Evict(C, 1, A))
                        .delta())
                .isEqualTo(ClusterDelta.NONE);
    }

    @Test
    void aPlannedStopIsNoFailure() {
        apply(new ClusterCommand.NodeLeaving(A, 1));
        apply(new ClusterCommand.NodeDown(B, 1));

        assertThat(reported.stream().distinct().map(Event::cause)).containsExactly(ClusterEvent.PLANNED_STOP, null);
    }

    @Test
    void anEvictionAndAnEarlyFailoverHaveTheirCause() {
        declare("v", "q", true, A, B, C);
        apply(new ClusterCommand.Evict(C, 1, A));
        apply(new ClusterCommand.TakeOver(A, 1));
        QueuePlacement other = placement(declare("v", "other", true, B, C));
        apply(new ClusterCommand.Shrink(
                List.of(new ClusterCommand.Shrink.Step(other.incarnation(), C, other.epoch()))));
        pause();

        assertThat(reported)
                .extracting(each -> each.kind() + " " + each.node() + " "
                        + each.queues().get(0).names() + " " + each.cause())
                .containsExactlyInAnyOrder(
                        "EVICTION c [q] The node is too slow, as seen from a.",
                        "FAILOVER a [q] The node did not respond, so synchronised mirrors took over before it counted as down.",
                        "EVICTION c [other] The mirrors missed the mirror deadline, or their replicas failed.");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLostDiskLosesTheMessagesThatOnlyItHadAndNoMergeBringsThemBack(boolean isForgotten) {
        declare("v", "alone", true, A);
        declare("v", "mirrored", true, A, B);
        declare("v", "elsewhere", true, B, A);
        QueueName stale = declare("v", "stale", true, A);
        apply(new ClusterCommand.AddReplica(List.of(new ClusterCommand.AddReplica.Step(
                placement(stale).incarnation(), B, placement(stale).version()))));
        apply(new ClusterCommand.NodeDown(A, 1));
        assertThat(reported).as("the disk may return").extracting(Event::kind).doesNotContain(ClusterEvent.LOSS);
        reported.clear();

        apply(isForgotten ? new ClusterCommand.ForgetNode(A) : wiped(A));
        pause();

        assertThat(reported.stream().distinct().flatMap(each -> each.queues().stream()))
                .containsExactly(
                        new QueueSet("lost", "v", 1, List.of("alone")),
                        new QueueSet("possibly_lost", "v", 1, List.of("stale")));
    }

    @Test
    void mergingAnEmptyDiskBringsNothingBack() {
        QueueName queue = declare("v", "q", true, A);
        apply(new ClusterCommand.AddReplica(List.of(new ClusterCommand.AddReplica.Step(
                placement(queue).incarnation(), B, placement(queue).version()))));
        apply(wiped(A));
        merge(queue, placement(queue).abandoned().get(0));

        assertThat(reported).extracting(Event::kind).containsOnly(ClusterEvent.WIPED, ClusterEvent.LOSS);
    }

    private static ClusterCommand wiped(NodeName node) {
        return new ClusterCommand.NodeUp(node, 2, new UUID(2, 2), NodeRole.BROKER, Set.of());
    }

    @Test
    void anEventOfManyVhostsIsBoundedAndKeepsItsTotalAndItsWorst() {
        Map<QueueName, QueueSet.Effect> queues = new HashMap<>();
        for (int i = 0; i < 1_000; i++) {
            queues.put(QueueName.of("v" + i, "q"), QueueSet.Effect.PROMOTED);
        }
        queues.put(QueueName.of("z", "q"), QueueSet.Effect.UNCLEAN);

        List<QueueSet> sets = QueueSets.summarise(queues);

        assertThat(sets).hasSize(QueueSets.MAX_SETS + 1).startsWith(new QueueSet("unclean", "z", 1, List.of("q")));
        assertThat(sets.stream().mapToInt(QueueSet::count).sum()).isEqualTo(1_001);
    }

    private void apply(ClusterCommand command) {
        ClusterImage.Applied applied = image.apply(image.index() + 1, command);
        assertThat(applied.outcome().isRefused()).as("%s", applied.outcome()).isFalse();
        if (ClusterEventDetector.isRelevant(applied.delta())) {
            ClusterEventDetector.AppliedCommand appliedCommand =
                    new ClusterEventDetector.AppliedCommand(applied.delta(), image, applied.image(), now);
            nodes.forEach(node -> reported.addAll(node.onCommand(appliedCommand, now)));
        }
        image = applied.image();
    }

    private void pause() {
        now += ClusterEventDetector.QUIET_MILLIS;
        nodes.forEach(node -> reported.addAll(node.drainFinishedBursts(image, now)));
    }

    private void up(NodeName node, long boot) {
        apply(new ClusterCommand.NodeUp(node, boot, new UUID(1, node.hashCode()), NodeRole.BROKER, Set.of()));
    }

    private void vhost(String name) {
        VhostName vhost = new VhostName(name);
        apply(new ClusterCommand.Define(new DefinitionChange.PutVhost(new VhostDefinition(vhost, "", List.of()))));
        apply(new ClusterCommand.Define(new DefinitionChange.PutPolicy(
                new PolicyDefinition(vhost, "ha", ".*", ApplyTo.QUEUES, 0, Map.of("ha-mode", "all")))));
    }

    private QueueName declare(String vhost, String name, boolean isLasting, NodeName... replicas) {
        QueueName queue = QueueName.of(vhost, name);
        QueueDefinition definition = new QueueDefinition(queue, isLasting, false, !isLasting, Map.of());
        apply(new ClusterCommand.Declare(new DefinitionChange.DeclareQueue(definition, null), List.of(replicas)));
        QueuePlacement placed = placement(queue);
        if (!placed.isOpened()) {
            apply(new ClusterCommand.Open(List.of(new ClusterCommand.Open.Step(placed.incarnation(), placed.epoch()))));
        }
        return queue;
    }

    private void synchronise(QueueName name, NodeName node) {
        QueuePlacement queue = placement(name);
        apply(new ClusterCommand.AddReplica(
                List.of(new ClusterCommand.AddReplica.Step(queue.incarnation(), node, queue.version()))));
        queue = placement(name);
        long generation = Objects.requireNonNull(queue.replica(node)).generation();
        apply(new ClusterCommand.Join(List.of(new ClusterCommand.Join.Step(
                queue.incarnation(), node, queue.epoch(), queue.version(), 1, generation))));
    }

    private QueuePlacement placement(QueueName name) {
        return Objects.requireNonNull(image.placement(name));
    }
}
