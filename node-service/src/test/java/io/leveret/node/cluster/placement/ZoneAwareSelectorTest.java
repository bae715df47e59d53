package io.leveret.node.cluster.placement;

import static io.leveret.node.cluster.placement.Scene.exactly;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.runtime.SecureRandomness;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ZoneAwareSelectorTest {
    private final Scene scene = new Scene("ABCDEF");

    @BeforeEach
    void start() {
        scene.zones("AB", "CD", "EF");
    }

    private List<NodeName> declare(String queue, Map<String, Object> arguments, int client) {
        DefinitionChange.DeclareQueue change = Scene.declaration(queue, arguments);
        List<NodeName> nodes = new DefaultReplicaSelector(new SecureRandomness(), "client-local")
                .choose(scene.image, change, Scene.nodes("ABCDEF").get(client));
        scene.apply(new ClusterCommand.Declare(change, nodes));
        return nodes;
    }

    @Test
    void newQueuesSpreadOverTheZonesAndTheirNodes() {
        scene.policy(exactly(2));
        for (int i = 0; i < 60; i++) {
            boolean isQuorum = i >= 30;
            assertThat(declare("q" + i, isQuorum ? Map.of("x-queue-type", "quorum") : Map.of(), i % 6))
                    .map(scene.image::zone)
                    .hasSize(isQuorum ? 3 : 2)
                    .doesNotHaveDuplicates();
            assertThat(scene.next("q" + i)).isNull();
        }
        assertThat(Scene.nodes("ABCDEF"))
                .allSatisfy(
                        each -> assertThat(scene.image.load(each).replicas()).isBetween(23, 27));
    }

    @Test
    void aPolicyAddsOtherZonesAndDropsSharedOnes() {
        scene.declare("grows", "A");
        scene.policy(exactly(3));
        assertThat(scene.settle("grows")).isEqualTo("+C +E");
        scene.declare("shrinks", "ABCD");
        scene.policy(exactly(2));
        assertThat(scene.settle("shrinks")).isEqualTo("-D -B");
    }

    @Test
    void aLostReplicaIsReplacedOutsideTheZonesOfTheOthers() {
        scene.policy(exactly(3));
        scene.declare("q", "ACE");
        scene.down("E");
        assertThat(scene.settle("q")).isEqualTo("+F");
    }

    @Test
    void aZoneThatReturnsGetsItsReplicaBack() {
        scene.policy(exactly(3));
        scene.declare("q", "ACE");
        scene.down("E");
        scene.down("F");
        assertThat(scene.settle("q"))
                .as("a copy in a shared zone is better than none")
                .isEqualTo("+B");
        scene.join("q", "B");
        assertThat(scene.settle("q")).isEqualTo("-E");
        scene.up("F");
        assertThat(scene.target("q")).isEqualTo("ACF");
        assertThat(scene.settle("q")).isEqualTo("+F");
        scene.join("q", "F");
        assertThat(scene.settle("q")).isEqualTo("-B");
    }

    @Test
    void aMirrorThatGivesWayServesUntilItsSuccessorIsInSync() {
        scene.policy(exactly(2));
        scene.declare("q", "AB");
        scene.up("B");
        assertThat(scene.settle("q")).as("it has only restarted").isEqualTo("+C");
        scene.join("q", "B");
        scene.drain("A", true);
        assertThat(scene.settle("q")).isEqualTo(">B");
        scene.join("q", "C");
        assertThat(scene.settle("q")).isEqualTo("-A");
    }

    @Test
    void aLeaderThatPausesDuringASpreadKeepsItsReplica() {
        scene.policy(exactly(2));
        scene.declare("q", "AB");
        assertThat(scene.settle("q")).isEqualTo("+C");
        scene.apply(new ClusterCommand.TakeOver(Scene.n("A"), 1));
        scene.open("q");
        assertThat(scene.settle("q")).isEmpty();
        assertThat(scene.shape("q")).isEqualTo("aB*c");
    }

    @Test
    void nothingIsCopiedToADrainedNodeOrToOneWithoutAZone() {
        scene.policy(exactly(2));
        scene.declare("q", "AB");
        scene.up("G");
        List.of("C", "D", "E", "F").forEach(each -> scene.drain(each, true));
        assertThat(scene.settle("q")).isEmpty();
    }

    @Test
    void aReplicaThatIsAwaitedKeepsItsZone() {
        scene.policy(Map.of("ha-mode", "exactly", "ha-params", 3L, "ha-replace-lost", false));
        scene.declare("q", "AC");
        scene.down("C");
        assertThat(scene.settle("q")).isEqualTo("+E");
    }
}
