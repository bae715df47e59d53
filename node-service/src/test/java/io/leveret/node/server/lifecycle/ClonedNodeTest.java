package io.leveret.node.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leveret.model.MemberAddress;
import io.leveret.node.LoggedLines;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.NodeIdentity;
import io.leveret.node.control.spi.MemberControl.ResetMode;
import io.leveret.node.server.NodeProcess;
import io.leveret.node.server.WholeNodesTest;
import io.leveret.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.util.FileSystemUtils;

/** Copies of a data directory, which start under the same name or another. */
class ClonedNodeTest extends WholeNodesTest {
    private static final String APPEND_ENTRIES = "RaftServerImpl.appendEntries";

    /** What makes a single node's data worth keeping. */
    enum Use {
        MESSAGE,
        DEFINITION,
        FORMER_MEMBER,
        PASSWORD_THAT_THE_CLONE_LACKS
    }

    @Test
    void theCloneOfAnUnusedNodeStartsUnderItsOwnNameAndJoinsTheOriginal() throws Exception {
        Node a = new Node("a", Map.of("LEVERET_DEFAULT_QUEUE_TYPE", "quorum"));
        for (int i = 0; i < 2; i++) {
            a.process.startBroker();
            a.process.stopBroker();
        }
        Node b = cloneAs("b", a, Map.of("LEVERET_DEFAULT_QUEUE_TYPE", "quorum"));
        atOnce(NodeProcess::startBroker, a, b);

        assertThat(b.store().storeId()).isNotEqualTo(a.store().storeId());
        assertThat(b.store().image().clusterName()).isEqualTo("b");
        b.process.stopBroker();
        assertThat(b.process.memberControl().join(a.address.control(), ResetMode.SAVING))
                .as("the clone has a cluster id of its own")
                .isPresent();
        b.process.startBroker();
        a.awaitMembers("a", "b");
    }

    @ParameterizedTest
    @EnumSource
    void theCloneOfAUsedNodeIsRefusedUntilItsDataIsMovedAway(Use use) throws Exception {
        Node a = new Node(
                "a", use == Use.PASSWORD_THAT_THE_CLONE_LACKS ? Map.of("LEVERET_DEFAULT_PASS", "s3cret") : Map.of());
        a.process.startBroker();
        if (use == Use.MESSAGE) {
            a.fill("orders");
        } else if (use == Use.DEFINITION) {
            a.ask("PUT", "/users/guest", "{'password':'changed','tags':'administrator'}");
        } else if (use == Use.FORMER_MEMBER) {
            Node member = new Node("m", Map.of("LEVERET_JOIN", a.address.control()));
            member.process.startBroker();
            member.process.stopBroker();
            member.process.memberControl().reset(ResetMode.SAVING);
            a.awaitMembers("a");
        }
        a.process.stopBroker();
        Node b = cloneAs("b", a, Map.of());

        assertThatThrownBy(b.process::startBroker)
                .hasMessageContainingAll("does not belong to b, but to a", "move the contents of that directory");
        assertThat(NodeIdentity.readLast(b.data()).orElseThrow().storeId())
                .isEqualTo(NodeIdentity.readLast(a.data()).orElseThrow().storeId());

        Files.move(b.data(), directory.resolve("elsewhere"));
        b.process.startBroker();
    }

    /** The CLI refuses force_reset unless the node has told its name. */
    @Test
    void aNodeWithACorruptRosterStillReportsItsName() throws Exception {
        Node a = new Node("a", Map.of());
        a.process.startBroker();
        a.process.stopBroker();
        try (Stream<Path> files = Files.walk(a.data())) {
            Files.writeString(
                    files.filter(file -> file.endsWith("roster")).findAny().orElseThrow(), "corrupt");
        }
        assertThatThrownBy(a.process.memberControl()::discoveryResponse).isInstanceOf(RuntimeException.class);

        assertThat(a.process.memberControl().knownMembers().self().name()).isEqualTo("a");
    }

    private Node cloneAs(String name, Node original, Map<String, String> settings) throws Exception {
        FileSystemUtils.copyRecursively(original.data(), directory.resolve(name));
        return new Node(name, settings);
    }

    @Test
    void aCopyWaitsUntilAMemberHasSearchedForTheOriginal() throws Exception {
        Node a = new Node("a", Map.of());
        Node b = new Node("b", Map.of("LEVERET_JOIN", a.address.control()));
        atOnce(NodeProcess::startBroker, a, b);
        b.awaitMembers("a", "b");
        Path copy = snapshot(b);
        Files.write(copy.resolve("metadata/owner"), new byte[] {1, 2, 3, 4, 5});
        a.server.close();

        Node clone = new Node("b", Map.of("LEVERET_DATA", copy.toString()));
        Future<?> start = threads.submit(clone.process::startBroker);
        clone.awaitStatus("a member of [a, b], to verify that no other process runs as this node");
        a.listen();
        assertThatThrownBy(start::get).hasMessageContaining("b is already running at " + b.address.control());
    }

    @Test
    void aSurvivorMovesToAnotherAddressAlthoughItsPeerIsLost() throws Exception {
        Node a = new Node("a", Map.of());
        Node b = new Node("b", Map.of("LEVERET_JOIN", a.address.control()));
        atOnce(NodeProcess::startBroker, a, b);
        a.awaitMembers("a", "b");
        a.fill("orders");
        nodes.forEach(Node::kill);

        Node moved = new Node("a", Map.of("LEVERET_DATA", a.data().toString()));
        try (LoggedLines log = new LoggedLines()) {
            moved.process.forceBoot();
            moved.process.startBroker();
            log.await("this process replaces the one that last used its data, at " + a.address.control());
        }
        moved.expectAll("orders");
    }

    @Test
    void aProcessThatGetsNoMetadataExitsWhenItsPeersHaveRecordedANewerOne() throws Exception {
        Node a = new Node("a", Map.of());
        Node b = new Node("b", Map.of("LEVERET_JOIN", a.address.control()));
        Node c = new Node("c", Map.of("LEVERET_JOIN", a.address.control()));
        atOnce(NodeProcess::startBroker, a, b, c);
        a.awaitMembers("a", "b", "c");
        Node older = c.store().isRaftLeader() ? b : c;
        ClusterNode recorded = a.store().cluster().node(older.address.name());
        List<Integer> ports = FreePorts.choose(4);
        MemberAddress newer =
                new MemberAddress(recorded.name(), "127.0.0.1", ports.get(0), ports.get(1), ports.get(2), ports.get(3));

        // As when its host name has come to resolve to the copy.
        CodeInjectionForTesting.put(APPEND_ENTRIES, (follower, leader, arguments) -> {
            if (follower.toString().equals(recorded.name().value())) {
                throw new IllegalStateException("held by the test");
            }
            return false;
        });
        try {
            for (ClusterCommand command : List.of(
                    new ClusterCommand.PutAddress(newer, List.of()),
                    new ClusterCommand.NodeUp(
                            recorded.name(), recorded.boot() + 1, recorded.storeId(), recorded.role(), Set.of()))) {
                a.store().propose(command).toCompletableFuture().get();
            }
            await().until(() -> !fatal.isEmpty());
            assertThat(older.store().cluster().node(recorded.name()).boot()).isEqualTo(recorded.boot());
            older.kill();
        } finally {
            CodeInjectionForTesting.remove(APPEND_ENTRIES);
        }
        assertThat(fatal).singleElement().asString().contains("a newer process of this node, at " + newer.control());
        fatal.clear();
    }
}
