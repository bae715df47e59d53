package io.leveret.node.cluster.metadata;

import static io.leveret.node.cluster.metadata.Scenario.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.cluster.safety.AtRiskQueue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConditionalRemovalTest {
    private final Scenario s = new Scenario();

    @BeforeEach
    void startThreeNodes() {
        s.apply(new ClusterCommand.Define(FeatureFlags.changeToEnable(Feature.DISK_RECOVERY.flag())));
        List.of("a", "b", "c").forEach(node -> s.up(node, 1));
    }

    @Test
    void ofTwoNodesWithTheLastCopiesOnlyOneIsForgottenAfterConcurrentChecks() {
        s.declare("q", true, "a", "b");
        s.down("a", 1);
        s.down("b", 1);
        assertThat(AtRiskQueue.of(s.image, n("a"))).isEmpty();
        assertThat(AtRiskQueue.of(s.image, n("b"))).isEmpty();
        ClusterCommand second = ConditionalRemoval.command(s.image, n("b"));

        assertThat(s.apply(ConditionalRemoval.command(s.image, n("a")))).isEqualTo(Outcome.DELETED);
        assertThat(s.apply(second).requireRefusal().kind()).isEqualTo(Outcome.RefusalKind.STALE);
        assertThat(s.queue("q").nodes()).containsExactly(n("b"));
    }

    @Test
    void aNodeThatHasRestartedSinceTheCheckIsKept() {
        s.down("c", 1);
        ClusterCommand removal = ConditionalRemoval.command(s.image, n("c"));
        s.up("c", 2);
        s.down("c", 2);

        assertThat(s.apply(removal).isRefused()).isTrue();
    }

    @Test
    void newMirrorsDoNotDelayTheRemoval() {
        s.declare("q", true, "a", "c");
        s.down("c", 1);
        ClusterCommand removal = ConditionalRemoval.command(s.image, n("c"));
        s.add("q", "b");
        s.join("q", "b");

        assertThat(s.apply(removal)).isEqualTo(Outcome.DELETED);
        assertThat(s.queue("q").nodes()).containsExactly(n("a"), n("b"));
    }

    @Test
    void aMemberThatHasNeverBeenUpIsRemovedUnlessItComesUpFirst() {
        s.apply(new ClusterCommand.PutAddress(MemberAddress.parse("d=d"), MemberAddress.parseAll("e=e")));
        ClusterCommand tooLate = ConditionalRemoval.command(s.image, n("e"));
        s.up("e", 1);

        assertThat(s.apply(tooLate).isRefused()).isTrue();
        assertThat(s.apply(ConditionalRemoval.command(s.image, n("d")))).isEqualTo(Outcome.DELETED);
        assertThat(s.image.isMember(n("d"))).isFalse();
        assertThat(s.delta.nodes()).containsExactly(n("d"));
    }

    @Test
    void aDelayedRemovalNeverLosesAQueueThatItsCheckDidNotList() {
        int accepted = 0;
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            Scenario log = new Scenario();
            log.apply(new ClusterCommand.Define(FeatureFlags.changeToEnable(Feature.DISK_RECOVERY.flag())));
            Deque<ClusterImage> recent = new ArrayDeque<>();
            for (int step = 0; step < 300; step++) {
                recent.addLast(log.image);
                log.apply(RandomCommands.next(random, log.image));
                ClusterImage checked = recent.size() > 3 ? recent.removeFirst() : recent.getFirst();
                for (NodeName node : checked.nodes().keySet()) {
                    ClusterCommand removal = ConditionalRemoval.command(checked, node);
                    if (!checked.isLive(node)
                            && !log.image
                                    .apply(log.image.index() + 1, removal)
                                    .outcome()
                                    .isRefused()) {
                        accepted++;
                        assertThat(AtRiskQueue.of(log.image, node).stream()
                                        .map(AtRiskQueue::queue)
                                        .toList())
                                .as("seed %d, step %d", seed, step)
                                .isEqualTo(AtRiskQueue.of(checked, node).stream()
                                        .map(AtRiskQueue::queue)
                                        .toList());
                    }
                }
            }
        }
        assertThat(accepted).isGreaterThan(1_000);
    }
}
