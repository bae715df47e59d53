package io.leveret.node.control.problems;

import static io.leveret.node.cluster.metadata.Scenario.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.problem.ProblemQuery;
import io.leveret.model.view.BrokenLink;
import io.leveret.node.cluster.metadata.Scenario;
import io.leveret.node.cluster.safety.Connectivity;
import io.leveret.node.control.problems.NodeStates.Absence;
import io.leveret.node.control.problems.NodeStates.State;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A queue is listed beneath the failure that affects it, and not beneath an unrelated one. */
class QueueProblemsTest {
    private final Scenario scenario = new Scenario();
    private final SortedMap<NodeName, Absence> absences = new TreeMap<>();
    private Connectivity connectivity = Connectivity.FULLY_CONNECTED;

    @BeforeEach
    void start() {
        Stream.of("a", "b", "c", "d", "e").forEach(node -> scenario.up(node, 1));
    }

    @Test
    void aBlockedQueueIsBeneathOnlyANodeThatItsPolicyWants() {
        declareWithUnsynchronisedMirror();
        kill("e");

        assertThat(describe())
                .isEqualTo("QUEUE_BLOCKED beneath null: Synchronise or add mirrors, or lower ha-min-in-sync.");

        scenario.join("q", "b");
        scenario.policy(Map.of("ha-mode", "nodes", "ha-params", List.of("a", "b", "e"), "ha-min-in-sync", 3));

        assertThat(describe()).isEqualTo("QUEUE_BLOCKED beneath NODE_DOWN: Start e.");
    }

    @Test
    void aBlockedQueueIsBeneathOnlyALinkToItsMirror() {
        declareWithUnsynchronisedMirror();

        connectivity = Connectivity.of(List.of(BrokenLink.between("d", "e", BrokenLink.LINK_DOWN)), List.of());
        assertThat(describe()).startsWith("QUEUE_BLOCKED beneath null");

        connectivity = Connectivity.of(List.of(BrokenLink.between("a", "b", BrokenLink.LINK_DOWN)), List.of());
        assertThat(describe()).startsWith("QUEUE_BLOCKED beneath LINK_BROKEN");
    }

    @Test
    void theNextStepNamesOnlyTheQueuesOwnNode() {
        scenario.declare("q", true, "d");
        kill("d");
        kill("e");

        assertThat(describe()).isEqualTo("QUEUE_DOWN beneath NODE_DOWN: Start d.");
    }

    @Test
    void aLeaderOnAHangingDiskIsNotBlamedOnANodeThatIsDown() {
        scenario.declare("q", true, "a");
        absences.put(n("a"), new Absence(State.DISK_HANGING, null));
        kill("e");

        assertThat(describe()).isEqualTo("QUEUE_DOWN beneath DISK_HANGING: Check the disk of a.");
        assertThat(finding().toObject().evidence()).isEqualTo("The disk of its leader is not responding.");
    }

    private void declareWithUnsynchronisedMirror() {
        scenario.policy(Map.of("ha-mode", "nodes", "ha-params", List.of("a", "b"), "ha-min-in-sync", 2));
        scenario.declare("q", true, "a");
        scenario.open("q");
        scenario.add("q", "b");
    }

    private void kill(String node) {
        scenario.down(node, 1);
        absences.put(n(node), new Absence(State.DOWN, null));
    }

    private String describe() {
        Finding finding = finding();
        return finding.kind() + " beneath " + finding.cause() + ": "
                + finding.toObject().nextStep().text();
    }

    private Finding finding() {
        NodeStates states =
                new NodeStates(scenario.image, scenario.image.nodes().keySet(), true, absences, connectivity, Map.of());
        List<Finding> findings = QueueProblems.find(states, List.of(), ProblemQuery.ALL);
        assertThat(findings).hasSize(1);
        return findings.get(0);
    }
}
