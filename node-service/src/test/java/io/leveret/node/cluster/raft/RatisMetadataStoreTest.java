package io.leveret.node.cluster.raft;

import static io.leveret.node.cluster.metadata.Scenario.n;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.MajorityListener;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Scenario;
import io.leveret.node.cluster.raft.MetadataSettings.Voter;
import io.leveret.node.runtime.NodeClock;
import io.leveret.testing.ErrorLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Three stores with the real Raft engine, in one process. */
class RatisMetadataStoreTest extends MetadataStores {
    @Test
    void connectionsThatAPartitionHasSilencedAreReplaced() throws Exception {
        voters = voters.stream()
                .map(each -> new Voter(each.node(), BreakableNetwork.ADDRESS, each.port()))
                .toList();
        try (BreakableNetwork network =
                new BreakableNetwork(voters.stream().map(Voter::port).toList())) {
            startAll();
            network.breakAll();
            for (RatisMetadataStore each : stores.values()) {
                NAMES.stream()
                        .map(Scenario::n)
                        .filter(other -> !other.equals(each.localNode()))
                        .forEach(each::onNodeReachable);
            }
            for (RatisMetadataStore each : stores.values()) {
                String name = "after " + each.localNode();
                await().atMost(60, TimeUnit.SECONDS)
                        .ignoreExceptions()
                        .until(() -> !get(each.submit(vhost(name))).isRefused());
            }
            closeAll();
            stores.clear();
        }
    }

    private void up(String name) throws Exception {
        RatisMetadataStore store = stores.get(name);
        assertThat(get(store.propose(new ClusterCommand.NodeUp(
                                n(name), store.boot(), store.storeId(), NodeRole.BROKER, Set.of())))
                        .isRefused())
                .isFalse();
    }

    @Test
    void theClusterFormsAgreesAndSurvivesCrashesAndRestarts() throws Exception {
        CompletionStage<?> first = start("a@host");
        start("b@host");
        get(start("c@host"));
        get(first);

        await().untilAsserted(() -> assertThat(stores.values())
                .as("all know the Raft leader")
                .allSatisfy(each -> assertThat(each.raftLeader()).isEqualTo(n(leader()))));

        // Proposes through a follower. The change is visible there at once, and on other nodes after a barrier.
        String leader = leader();
        List<String> followers =
                NAMES.stream().filter(each -> !each.equals(leader)).toList();
        RatisMetadataStore one = stores.get(followers.get(0));
        RatisMetadataStore two = stores.get(followers.get(1));
        for (int i = 0; i < 20; i++) {
            assertThat(get(one.submit(vhost("v" + i)))).isEqualTo(Outcome.CREATED);
            assertThat(one.image().vhost(new VhostName("v" + i))).isNotNull();
            assertThat(get(two.fetchLatest()).vhost(new VhostName("v" + i))).isNotNull();
        }
        assertThat(get(one.submit(vhost("v0")))).isEqualTo(Outcome.UNCHANGED);

        // Every command must take effect once and in order, although the Raft leader stops in between.
        List<CompletionStage<Outcome>> answers = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            answers.add(one.submit(vhost("k" + i)));
            if (i == 100) {
                stop(leader);
            }
        }
        for (CompletionStage<Outcome> each : answers) {
            assertThat(get(each)).isEqualTo(Outcome.CREATED);
        }
        assertThat(one.image().vhosts()).hasSize(220);

        // All nodes stop and start again: first from the log alone, then from a snapshot.
        get(one.raft().takeSnapshot());
        for (String name : List.copyOf(stores.keySet())) {
            stop(name);
        }
        startAll();
        for (RatisMetadataStore store : stores.values()) {
            assertThat(get(store.clusterUpToDate()).definitions().vhosts()).hasSize(220);
            assertThat(store.cluster().results).as("results of proposals").isNotEmpty();
        }
    }

    @Test
    void anUpToDateReadIncludesEveryAcknowledgedChange() throws Exception {
        startAll();
        List<RatisMetadataStore> all = List.copyOf(stores.values());
        for (int i = 0; i < 30; i++) {
            VhostName name = new VhostName("v" + i);
            get(all.get(i % all.size()).submit(vhost(name.value())));
            for (RatisMetadataStore each : all) {
                assertThat(get(each.fetchLatest()).vhost(name)).isNotNull();
            }
        }
    }

    @Test
    void aLeaderWithoutAMajorityServesNoUpToDateRead() throws Exception {
        // The leader must not step down before the read.
        electionMin = Duration.ofSeconds(4);
        startAll();
        String name = leader();
        RatisMetadataStore leader = stores.get(name);
        get(leader.clusterUpToDate());
        for (String follower : NAMES) {
            if (!follower.equals(name)) {
                stop(follower);
            }
        }

        assertThat(leader.clusterUpToDate()).failsWithin(Duration.ofSeconds(2));
    }

    @Test
    void aChangeIsReportedByTheNodeThatProposedItAndNoOther() throws Exception {
        startAll();
        List<String> reports = new CopyOnWriteArrayList<>();
        stores.forEach((node, store) -> store.setOwnChangeListener(change ->
                reports.add(node + " " + change.author() + " " + change.delta().vhostsCreated())));
        get(stores.get("a@host").submit(vhost("v1"), "ann"));
        get(stores.get("b@host").submit(vhost("v2"), "bob"));
        get(stores.get("b@host").submit(vhost("v2"), "changes nothing"));
        get(stores.get("c@host").submit(vhost("v3")));
        for (RatisMetadataStore each : stores.values()) {
            get(each.clusterUpToDate());
        }
        assertThat(reports).containsExactly("a@host ann [v1]", "b@host bob [v2]", "c@host rmq-internal [v3]");
    }

    /**
     * A follower may learn of a commit before it has the entry. Then it must not wait for the next heartbeat, which
     * comes after 6 s here.
     */
    @Test
    void readersDoNotWaitForAHeartbeat() throws Exception {
        electionMin = Duration.ofSeconds(12);
        startAll();
        List<RatisMetadataStore> all = List.copyOf(stores.values());
        for (int i = 0; i < 200; i++) {
            VhostName name = new VhostName("v" + i);
            get(all.get(i % all.size()).submit(vhost(name.value())));
            for (RatisMetadataStore each : all) {
                each.clusterUpToDate().toCompletableFuture().get(5, TimeUnit.SECONDS);
                assertThat(each.image().vhost(name)).isNotNull();
            }
        }
    }

    @Test
    void requestsToAClosedStoreAreAnswered() throws Exception {
        start("a@host");
        RatisMetadataStore store = stores.get("a@host");
        stop("a@host");
        assertThat(store.clusterUpToDate()).isCompletedExceptionally();
        assertThat(store.submit(vhost("late"))).isCompletedExceptionally();
    }

    @Test
    void aNodeWithoutAMajorityReportsThisAndRecovers() throws Exception {
        startAll();
        String leader = leader();
        List<String> events = new CopyOnWriteArrayList<>();
        RatisMetadataStore survivor = stores.get(leader);
        await().until(survivor::hasMajority);
        survivor.addMajorityListener(new MajorityListener() {
            @Override
            public void onMajorityLost() {
                events.add("lost");
            }

            @Override
            public void onMajorityRegained() {
                events.add("back");
            }
        });
        List<String> others =
                NAMES.stream().filter(each -> !each.equals(leader)).toList();
        stop(others.get(0));
        stop(others.get(1));
        // If the machine pauses for a second, the node may already have lost and regained its majority before this
        // point.
        await().until(() -> !survivor.hasMajority() && isLast(events, "lost"));
        CompletionStage<?> read = survivor.clusterUpToDate();
        get(start(others.get(0)));
        get(read);
        await().until(() -> survivor.hasMajority() && isLast(events, "back"));
        for (int i = 0; i < events.size(); i++) {
            assertThat(events.get(i)).as("%s", events).isEqualTo(i % 2 == 0 ? "lost" : "back");
        }
    }

    @Test
    void suspendedNodeGivesUpItsLeadershipAndComesBack() throws Exception {
        startAll();
        String former = leader();
        RatisMetadataStore suspended = stores.get(former);
        await().until(suspended::hasMajority);
        assertThat(suspended.hasMajorityWithoutSelf()).isTrue();

        suspended.suspend(true);
        await().until(() -> !suspended.hasMajority() && !leader().equals(former));
        RatisMetadataStore next = stores.get(leader());
        assertThat(get(next.submit(vhost("meanwhile")))).isEqualTo(Outcome.CREATED);
        assertThat(suspended.hasMajority()).isFalse();

        suspended.suspend(false);
        await().until(suspended::hasMajority);
        assertThat(suspended.image().vhost(new VhostName("meanwhile"))).isNotNull();
    }

    @Test
    void theOthersDoNotWaitForARaftLeaderWhoseProcessHasEnded() throws Exception {
        // They would notice its silence only after this time, which is longer than await() waits.
        electionMin = Duration.ofSeconds(15);
        startAll();
        String former = leader();
        stop(former);
        stores.values().forEach(each -> each.onProcessExited(n(former)));
        assertThat(leader()).isNotEqualTo(former);
        assertThat(get(stores.get(leader()).submit(vhost("meanwhile")))).isEqualTo(Outcome.CREATED);
    }

    private static boolean isLast(List<String> events, String event) {
        return !events.isEmpty() && events.get(events.size() - 1).equals(event);
    }

    @Test
    void aNodeWithAnEmptyDiskReceivesAllMetadataAgain() throws Exception {
        startAll();
        for (String name : NAMES) {
            up(name);
        }
        String leader = leader();
        String wiped =
                NAMES.stream().filter(each -> !each.equals(leader)).findFirst().orElseThrow();
        RatisMetadataStore store = stores.get(leader);
        get(store.submit(vhost("before")));
        get(store.submit(declaration("before", "q")));
        stop(wiped);
        removeTree(directory.resolve(wiped));
        get(store.submit(vhost("meanwhile")));
        get(start(wiped));
        RatisMetadataStore back = stores.get(wiped);
        assertThat(get(back.fetchLatest()).vhosts()).hasSize(2);
        up(wiped);
        assertThat(back.cluster().node(n(wiped)).storeId()).isEqualTo(back.storeId());
        assertThat(get(back.submit(vhost("after")))).isEqualTo(Outcome.CREATED);

        // Once more, now with a wrong clock: no boot is used twice, and the next start continues the count.
        long recorded = back.boot();
        stop(wiped);
        removeTree(directory.resolve(wiped));
        CompletionStage<?> refused = start(wiped, new NodeClock() {
            @Override
            public long nanoTime() {
                return System.nanoTime();
            }

            @Override
            public long currentTimeMillis() {
                return 0;
            }
        });
        assertThatThrownBy(() -> get(refused)).hasStackTraceContaining("its clock is behind");
        stop(wiped);
        get(start(wiped));
        assertThat(stores.get(wiped).boot()).isGreaterThan(recorded);
        up(wiped);
    }

    @Test
    void aSurvivorContinuesByForceAndOthersJoinAfterAReset() throws Exception {
        startAll();
        for (String name : NAMES) {
            up(name);
        }
        RatisMetadataStore store = stores.get("a@host");
        get(store.submit(vhost("before")));
        get(store.submit(declaration("before", "q")));
        long epoch = store.cluster().placement(QueueName.of("before", "q")).epoch();
        for (String name : NAMES) {
            stop(name);
        }
        ForceBoot.prepare(settings("a@host"), Set.of());
        get(start("a@host"));
        store = stores.get("a@host");
        assertThat(store.image().vhost(new VhostName("before"))).isNotNull();
        up("a@host");
        QueuePlacement placement = store.cluster().placement(QueueName.of("before", "q"));
        assertThat(placement.epoch()).isGreaterThan(1L << 48).isGreaterThan(epoch);

        removeTree(directory.resolve("b@host"));
        get(start("b@host"));
        assertThat(get(stores.get("b@host").fetchLatest()).vhost(new VhostName("before")))
                .isNotNull();
        up("b@host");
    }

    @Test
    void aForgottenNodeNoLongerVotes() throws Exception {
        startAll();
        for (String name : NAMES) {
            up(name);
        }
        String leader = leader();
        List<String> others =
                NAMES.stream().filter(each -> !each.equals(leader)).toList();
        RatisMetadataStore store = stores.get(leader);
        stop(others.get(0));
        NodeName gone = n(others.get(0));
        get(store.propose(
                new ClusterCommand.NodeDown(gone, store.cluster().node(gone).boot())));
        get(store.propose(new ClusterCommand.ForgetNode(gone)));
        await().until(() -> store.voters().equals(Set.of(n(leader), n(others.get(1)))));
    }

    private static DefinitionChange declaration(String vhost, String queue) {
        return new DefinitionChange.DeclareQueue(
                new QueueDefinition(QueueName.of(vhost, queue), true, false, false, Map.of()), null);
    }

    private static void removeTree(Path path) throws IOException {
        try (Stream<Path> all = Files.walk(path)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }
    }

    @Test
    void aCorruptSnapshotPreventsTheStart() throws Exception {
        voters = voters.subList(0, 1);
        get(start("a@host"));
        RatisMetadataStore store = stores.get("a@host");
        get(store.submit(vhost("v")));
        get(store.raft().takeSnapshot());
        stop("a@host");
        corrupt("a@host", "snapshot\\.\\d+_\\d+");
        assertThatThrownBy(() -> start("a@host"))
                .hasMessageContaining("no other node has it")
                .hasMessageContaining("snapshot.");
    }

    @Test
    void aNodeWithADamagedLogTakesTheMetadataFromTheOthers() throws Exception {
        ErrorLines.expect("the metadata of this node is corrupt");
        startAll();
        String corrupt = NAMES.stream()
                .filter(each -> !each.equals(leader()))
                .findFirst()
                .orElseThrow();
        get(stores.get(leader()).submit(vhost("before")));
        get(stores.get(corrupt).fetchLatest());
        stop(corrupt);
        corrupt(corrupt, "log_.*");
        get(stores.get(leader()).submit(vhost("meanwhile")));

        get(start(corrupt));

        DefinitionsImage image = get(stores.get(corrupt).fetchLatest());
        assertThat(image.vhost(new VhostName("before"))).isNotNull();
        assertThat(image.vhost(new VhostName("meanwhile"))).isNotNull();
        await().until(() -> stores.get(leader()).voters().size() == NAMES.size());
        try (Stream<Path> kept = Files.list(directory.resolve(corrupt))) {
            assertThat(kept).anyMatch(each -> each.getFileName().toString().startsWith("metadata-damaged-"));
        }
    }

    /** Changes a byte in each file of this name. */
    private void corrupt(String node, String name) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(directory.resolve(node))) {
            files = all.filter(each -> each.getFileName().toString().matches(name))
                    .toList();
        }
        assertThat(files).isNotEmpty();
        for (Path each : files) {
            byte[] bytes = Files.readAllBytes(each);
            bytes[Math.min(100, bytes.length / 2)] ^= 1;
            Files.write(each, bytes);
        }
    }
}
