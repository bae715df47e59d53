package io.leveret.node.cluster.placement;

import static io.leveret.node.cluster.placement.Scene.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RaftSuccessorSelectorTest {
    private static final NodeName SELF = n("A");

    private final Scene scene = new Scene("ABC");
    private final SimulatedLinks links = new SimulatedLinks(scene);
    private final RaftSuccessorSelector selector = new RaftSuccessorSelector(SELF);
    private Predicate<NodeName> isFollowing = node -> links.isConnected(SELF, node);

    @BeforeEach
    void connect() {
        links.enableFlag();
        assertThat(runRounds(10)).isEmpty();
    }

    /** Returns the successors that were selected. */
    private String runRounds(int rounds) {
        List<NodeName> successors = new ArrayList<>();
        for (int i = 0; i < rounds; i++) {
            NodeName successor = selector.onRound(scene.image, links.runRound(SELF), isFollowing);
            if (successor != null) {
                successors.add(successor);
            }
        }
        return Scene.letters(successors);
    }

    @Test
    void transfersBeforeTheLinkTimesOutAndRetriesWithADelay() {
        scene.declare("q", "CAB");
        links.silence("AC");
        assertThat(runRounds(RaftSuccessorSelector.REQUIRED_ROUNDS)).isEmpty();
        assertThat(runRounds(1)).isEqualTo("B");
        assertThat(runRounds(RaftSuccessorSelector.RETRY_ROUNDS - 1)).isEmpty();
        assertThat(runRounds(1)).isEqualTo("B");
    }

    @Test
    void leaderThatReachesAllNodesStays() {
        links.cut("BC");
        assertThat(runRounds(30)).isEmpty();
    }

    @Test
    void failureAndStaggeredReturnOfANodeAreIgnored() {
        links.silence("AC", "BC");
        assertThat(runRounds(30)).isEmpty();
        links.repair();
        links.silence("AC");
        assertThat(runRounds(3)).isEmpty();
        links.repair();
        assertThat(runRounds(30)).isEmpty();
    }

    @Test
    void nodeRecordedAsDownIsBroughtBack() {
        scene.down("C");
        links.silence("AC");
        assertThat(runRounds(10)).isEqualTo("B");
    }

    @Test
    void leaderStaysWhileAQueueHasNoReachableInSyncReplica() {
        scene.declare("healable", "ABC");
        scene.declare("q", "ABC");
        scene.shrink("q", "B");
        links.cut("AC");
        assertThat(runRounds(30)).isEmpty();
        scene.shrink("healable", "B");
        scene.join("q", "B");
        assertThat(runRounds(1)).isEmpty();

        scene.join("healable", "B");
        assertThat(runRounds(1)).isEqualTo("B");
    }

    @Test
    void drainingNodeOrWitnessIsNotSelected() {
        links.cut("AC");
        scene.drain("B", true);
        scene.up("W", true);
        assertThat(runRounds(30)).isEmpty();
    }

    @Test
    void unreachableWitnessIsIgnored() {
        scene.up("W", true);
        links.cut("AW");
        assertThat(runRounds(30)).isEmpty();
    }

    @Test
    void successorMustBeKnownToReachAllNodes() {
        scene.up("D");
        scene.up("E");
        links.silence("AC", "BD", "EC");
        assertThat(runRounds(30)).isEmpty();
        links.repair();
        links.silence("AC", "BD");
        assertThat(runRounds(10)).isEqualTo("E");
    }

    @Test
    void noTransferWhileRaftWorksOrFromAFollower() {
        links.cut("AC");
        isFollowing = node -> true;
        assertThat(runRounds(30)).isEmpty();
        isFollowing = node -> false;
        assertThat(runRounds(30)).isEmpty();
    }
}
