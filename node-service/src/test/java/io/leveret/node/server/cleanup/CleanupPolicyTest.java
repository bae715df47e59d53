package io.leveret.node.server.cleanup;

import static io.leveret.node.cluster.metadata.Scenario.n;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.config.CleanupSettings;
import io.leveret.node.server.cleanup.KeepReason.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The nodes a to d have joined in this order, and b is down. */
class CleanupPolicyTest {
    private static final NodeName B = n("b");
    private static final MemberListing UNLISTED = member -> null;
    private static final Map<NodeName, Set<String>> RUNNING_ADDRESSES =
            Map.of(n("a"), Set.of("10.0.0.1"), n("c"), Set.of("10.0.0.3"), n("d"), Set.of("10.0.0.4"));

    private ClusterImage image = ClusterImage.EMPTY;
    private CleanupPolicy policy = newPolicy(true);

    private static CleanupPolicy newPolicy(boolean isForgetting) {
        return new CleanupPolicy(new CleanupSettings(Duration.ofSeconds(4), isForgetting), Duration.ofSeconds(10));
    }

    @BeforeEach
    void formCluster() {
        apply(new ClusterCommand.Define(
                new DefinitionChange.PutVhost(new VhostDefinition(new VhostName("/"), "", List.of()))));
        Stream.of("a", "b", "c", "d").forEach(this::up);
        apply(new ClusterCommand.NodeDown(B, 1));
    }

    @Test
    void aMemberIsForgottenOnlyAfterItWasUnlistedAndSilentForTheWholeGracePeriod() {
        enableFlag();
        assertThat(check(UNLISTED, 0).kind()).isEqualTo(Kind.GRACE_PERIOD);
        assertThat(check(MemberListing.failed("DNS is down"), 8).kind()).isEqualTo(Kind.LOOKUP_FAILED);
        assertThat(check(UNLISTED, 12).kind()).isEqualTo(Kind.GRACE_PERIOD);
        assertThat(policy.check(image, B, UNLISTED, any -> true, SECONDS.toNanos(22))
                        .kind())
                .isEqualTo(Kind.RESPONDING);
        assertThat(check(UNLISTED, 23).kind()).isEqualTo(Kind.GRACE_PERIOD);
        policy.restartGracePeriods(B::equals);
        assertThat(check(UNLISTED, 40).kind()).isEqualTo(Kind.GRACE_PERIOD);
        assertThat(check(UNLISTED, 49).kind()).isEqualTo(Kind.GRACE_PERIOD);
        assertThat(check(UNLISTED, 50)).isNull();
    }

    @Test
    void theNextCheckComesWhenAGracePeriodEndsAndThenAtTheInterval() {
        check(UNLISTED, 0);
        assertThat(policy.nanosUntilNextCheck(0, 0)).isEqualTo(SECONDS.toNanos(4));
        assertThat(policy.nanosUntilNextCheck(SECONDS.toNanos(8), SECONDS.toNanos(9)))
                .isEqualTo(SECONDS.toNanos(1));
        assertThat(policy.nanosUntilNextCheck(SECONDS.toNanos(10), SECONDS.toNanos(11)))
                .isEqualTo(SECONDS.toNanos(4));
    }

    @Test
    void nobodyIsForgottenByDefaultOrWhileReleasesAreMixed() {
        assertThat(checkAfterGracePeriod().kind()).isEqualTo(Kind.FLAG_DISABLED);
        enableFlag();
        policy = newPolicy(false);
        assertThat(checkAfterGracePeriod().text()).contains("only_log_warning", "forget_cluster_node b'");
    }

    @Test
    void aMemberWithTheOnlyCompleteReplicaIsKept() {
        enableFlag();
        up("b");
        QueueName orders = QueueName.of("/", "orders");
        apply(new ClusterCommand.Declare(
                new DefinitionChange.DeclareQueue(new QueueDefinition(orders, true, false, false, Map.of()), null),
                List.of(B)));
        apply(new ClusterCommand.AddReplica(List.of(new ClusterCommand.AddReplica.Step(
                image.placement(orders).incarnation(),
                n("c"),
                image.placement(orders).version()))));
        apply(new ClusterCommand.NodeDown(B, 1));

        assertThat(image.placement(orders).leader())
                .as("the unsynchronised mirror")
                .isEqualTo(n("c"));
        assertThat(checkAfterGracePeriod().text()).contains("'orders' in vhost '/'", "forget_cluster_node --force b");
    }

    @Test
    void aMemberThatCouldReviveALeaderlessQueueIsKept() {
        enableFlag();
        apply(new ClusterCommand.Define(FeatureFlags.changeToEnable(Feature.HOLDER_RELEASE.flag())));
        up("b");
        QueueDefinition orders = new QueueDefinition(QueueName.of("/", "orders"), true, false, false, Map.of());
        apply(new ClusterCommand.Declare(new DefinitionChange.DeclareQueue(orders, null), List.of(n("c"), B)));
        apply(new ClusterCommand.NodeDown(B, 1));
        apply(new ClusterCommand.NodeDown(n("c"), 1));
        assertThat(checkAfterGracePeriod().text()).contains("'orders' in vhost '/' has no leader");

        up("c");
        assertThat(check(UNLISTED, 100)).isNull();
    }

    @Test
    void aStaticListCountsOnlyAgainstEarlierMembers() {
        assertThat(staticList("d", "a", "c", "d")).isNull();
        assertThat(staticList("c", "a", "b", "c").kind()).isEqualTo(Kind.LISTED);
        assertThat(staticList("a", "a", "c", "d").kind()).isEqualTo(Kind.JOINED_LATER);
        assertThat(staticList("a", "a", "b").kind()).isEqualTo(Kind.LISTED);
    }

    @Test
    void aLookupWithoutRunningMembersRemovesNobody() {
        assertThat(staticList("d", "d").kind()).isEqualTo(Kind.LOOKUP_FAILED);
        assertThat(staticList("d", "d", "x", "y").kind()).isEqualTo(Kind.LOOKUP_FAILED);
        assertThat(dns(RUNNING_ADDRESSES).kind()).isEqualTo(Kind.LOOKUP_FAILED);
        assertThat(dns(Map.of(n("a"), Set.of("10.0.0.1"), B, Set.of("10.0.0.2")), "192.0.2.1")
                        .kind())
                .isEqualTo(Kind.LOOKUP_FAILED);
    }

    @Test
    void dnsListsAMemberByAnAddressThatNoRunningMemberHas() {
        Map<NodeName, Set<String>> own = Map.of(n("a"), Set.of("10.0.0.1"), B, Set.of("10.0.0.2"));
        assertThat(dns(own, "10.0.0.1", "10.0.0.2").kind()).isEqualTo(Kind.LISTED);
        assertThat(dns(own, "10.0.0.1", "10.0.0.9")).isNull();
        assertThat(dns(Map.of(n("d"), Set.of("10.0.0.2"), B, Set.of("10.0.0.2")), "10.0.0.2"))
                .isNull();
    }

    @Test
    void aMemberWhoseNameDoesNotResolveIsUnlistedOnlyIfEveryAddressBelongsToAnother() {
        assertThat(dns(RUNNING_ADDRESSES, "10.0.0.1", "10.0.0.3")).isNull();
        assertThat(dns(RUNNING_ADDRESSES, "10.0.0.1", "10.0.0.2").text()).contains("10.0.0.2 of mq may be its own");
    }

    private KeepReason staticList(String self, String... names) {
        return MemberListing.ofStaticList(
                        image, n(self), Stream.of(names).map(NodeName::new).toList())
                .reasonToKeep(B);
    }

    private KeepReason dns(Map<NodeName, Set<String>> memberAddresses, String... found) {
        return MemberListing.ofDns(image, "mq", Set.of(found), memberAddresses).reasonToKeep(B);
    }

    private KeepReason check(MemberListing listing, int seconds) {
        return policy.check(image, B, listing, any -> false, SECONDS.toNanos(seconds));
    }

    private KeepReason checkAfterGracePeriod() {
        check(UNLISTED, 0);
        return check(UNLISTED, 10);
    }

    private void enableFlag() {
        apply(new ClusterCommand.Define(FeatureFlags.changeToEnable(Feature.NODE_CLEANUP.flag())));
    }

    private void up(String node) {
        apply(new ClusterCommand.NodeUp(n(node), 1, new UUID(node.charAt(0), 0), NodeRole.BROKER, Set.of()));
    }

    private void apply(ClusterCommand command) {
        image = image.apply(image.index() + 1, command).image();
    }
}
