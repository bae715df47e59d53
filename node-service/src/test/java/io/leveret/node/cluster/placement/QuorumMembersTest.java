package io.leveret.node.cluster.placement;

import static io.leveret.node.cluster.placement.Scene.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.definition.MirroringPolicy;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.CommandCodec;
import io.leveret.node.cluster.metadata.ProposalId;
import io.leveret.node.cluster.metadata.SnapshotCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** An operator's changes to the members of a quorum queue, and what placement does afterwards. */
class QuorumMembersTest {
    private final Scene scene = new Scene("ABCD");

    private void declare(String nodes) {
        Map<String, Object> arguments =
                Map.of("x-queue-type", "quorum", "x-quorum-initial-group-size", (long) nodes.length());
        scene.apply(new ClusterCommand.Declare(Scene.declaration("q", arguments), Scene.nodes(nodes)));
    }

    private Outcome change(String node, boolean isAdded) {
        return scene.apply(new ClusterCommand.ChangeMember(scene.queue("q").incarnation(), n(node), isAdded));
    }

    private String refusal(String node, boolean isAdded) {
        return change(node, isAdded).requireRefusal().reason();
    }

    private void assertSettled(String shape, int size, int minInSync) {
        assertThat(scene.settle("q")).isEmpty();
        assertThat(scene.shape("q")).isEqualTo(shape);
        assertThat(scene.mirroring("q")).isEqualTo(MirroringPolicy.ofQuorumQueue(size, minInSync));
    }

    @Test
    void aNewMemberCountsTowardsTheMajorityOnceItIsInSync() {
        declare("A");
        change("D", true);
        change("C", true);
        assertSettled("A*dc", 3, 1);

        DefinitionsImage before = scene.image.definitions();
        scene.join("q", "D");
        assertSettled("A*Dc", 3, 2);
        assertThat(scene.delta.definitions().policies()).containsExactly(Scene.V);
        assertThat(PolicyMatcher.affectedQueues(before, scene.image.definitions(), Scene.V))
                .hasSize(1);
        assertThat(change("D", true)).isEqualTo(Outcome.UNCHANGED);
    }

    @Test
    void aRemovedMemberIsNotReplaced() {
        declare("ABC");
        change("B", false);
        assertSettled("A*C", 2, 2);
        change("C", false);
        assertSettled("A*", 1, 1);
        assertThat(change("C", false)).isEqualTo(Outcome.UNCHANGED);
        assertThat(refusal("A", false)).contains("last node");
    }

    @Test
    void removingAFailedMemberKeepsItsReplacement() {
        declare("ABC");
        scene.down("C");
        assertThat(scene.settle("q")).isEqualTo("+D");
        change("C", false);
        assertSettled("A*Bd", 3, 2);
    }

    @Test
    void anUnsafeChangeIsRefused() {
        declare("ABC");
        assertThat(refusal("A", false)).contains("take over from the leader");
        scene.shrink("q", "C");
        assertThat(refusal("B", false)).contains("too few other members are in sync");
        scene.down("D");
        assertThat(refusal("D", true)).contains("down or a witness");
        assertSettled("A*Bc", 3, 2);
    }

    @Test
    void aQueueThatIsDeclaredAgainHasItsDeclaredSize() {
        declare("A");
        change("B", true);
        scene.apply(new ClusterCommand.Delete(List.of(scene.queue("q").incarnation())));
        scene.declare("q", "A");
        assertThat(scene.mirroring("q")).isNull();
        assertThat(refusal("B", true)).contains("classic_queue_not_supported");
    }

    @Test
    void theBytesMatchTheGoldenFile() throws IOException {
        declare("A");
        change("B", true);
        CommandCodec.Proposal proposal = new CommandCodec.Proposal(
                new ProposalId(n("A"), new UUID(1, 2), 1, 2, 1), new ClusterCommand.ChangeMember(300, n("B"), true));
        List<String> lines = List.of(
                HexFormat.of().formatHex(CommandCodec.encode(proposal)),
                HexFormat.of().formatHex(SnapshotCodec.encode(scene.image)));
        List<String> golden = Files.readAllLines(Path.of("src/test/resources/golden/quorum-groups.hex"));
        assertThat(golden)
                .as("expected content:%n%s%n", String.join("\n", lines))
                .isEqualTo(lines);

        scene.image = SnapshotCodec.decode(HexFormat.of().parseHex(golden.get(1)));
        assertSettled("A*b", 2, 1);
    }
}
