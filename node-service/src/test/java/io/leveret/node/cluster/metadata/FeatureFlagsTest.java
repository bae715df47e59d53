package io.leveret.node.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.node.broker.definitions.Feature;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FeatureFlagsTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");
    private static final Feature FEATURE = Feature.QUEUE_BACKUP;

    private static final FeatureFlags.Announcement EAST = new FeatureFlags.Announcement("new", "east", null);

    private FeatureFlags flags = new FeatureFlags(ClusterImage.EMPTY);

    private void apply(ClusterCommand command) {
        flags = new FeatureFlags(
                flags.image().apply(flags.image().index() + 1, command).image());
    }

    private void startOld(NodeName node, long boot) {
        apply(new ClusterCommand.NodeUp(node, boot, new UUID(1, 1), NodeRole.BROKER, Set.of()));
    }

    private void startNew(NodeName node, long boot) {
        startOld(node, boot);
        work(node, boot);
        work(node, boot);
        work(node, boot);
        assertThat(flags.changesToPropose(node, boot, EAST)).isEmpty();
    }

    private void work(NodeName node, long boot) {
        flags.changesToPropose(node, boot, EAST).forEach(each -> apply(new ClusterCommand.Define(each)));
    }

    @Test
    void aFlagWaitsForANodeThatWentBackToTheOldRelease() {
        startOld(B, 1);
        startNew(A, 1);
        startOld(A, 2);
        startNew(B, 2);
        assertThat(flags.enabledFlags()).isEmpty();
        assertThat(flags.nodesLacking(FEATURE)).containsExactly(A);
        assertThat(flags.version(A)).isNull();
        assertThat(flags.changesToPropose(A, 1, EAST))
                .as("an earlier process has no say")
                .isEmpty();

        startNew(A, 3);
        assertThat(flags.image().isEnabled(FEATURE)).isTrue();
    }

    @Test
    void flagsThatTheLevelImpliesAreStillStored() {
        apply(new ClusterCommand.Define(FeatureFlags.changeToEnable(Feature.MQTT.flag())));
        assertThat(flags.image().isEnabled(FEATURE)).isTrue();
        startNew(A, 1);
        assertThat(flags.enabledFlags()).containsExactlyInAnyOrderElementsOf(Feature.flags());
    }

    @Test
    void aZoneIsStoredOnlyWhenNoOldNodeIsLeftAndOutlastsARestart() {
        startOld(B, 1);
        startNew(A, 1);
        assertThat(flags.image().zones()).isEmpty();
        startNew(B, 2);
        work(A, 1);
        startOld(A, 2);
        assertThat(flags.image().zones()).containsExactly(Map.entry("east", List.of(A, B)));
        flags.changesToPropose(A, 2, new FeatureFlags.Announcement("new", null, null))
                .forEach(each -> apply(new ClusterCommand.Define(each)));
        assertThat(flags.image().zone(A)).isNull();
    }

    @Test
    void anOldNodeThatIsDownKeepsAFlagOffUntilItIsForgotten() {
        startOld(B, 1);
        apply(new ClusterCommand.NodeDown(B, 1));
        startNew(A, 1);
        assertThat(flags.enabledFlags()).isEmpty();

        apply(new ClusterCommand.ForgetNode(B));
        work(A, 1);
        assertThat(flags.image().isEnabled(FEATURE)).isTrue();
    }

    @Test
    void aMemberCountsBeforeItsFirstStartAndLeavesNothingBehind() {
        apply(new ClusterCommand.PutAddress(MemberAddress.parse("b=nowhere.invalid"), List.of()));
        startNew(A, 1);
        assertThat(flags.enabledFlags()).isEmpty();

        startNew(B, 1);
        work(A, 1);
        apply(new ClusterCommand.NodeDown(B, 1));
        apply(new ClusterCommand.ForgetNode(B));
        work(A, 1);
        assertThat(flags.image().definitions().internal().releases()).containsOnlyKeys("a");
    }
}
