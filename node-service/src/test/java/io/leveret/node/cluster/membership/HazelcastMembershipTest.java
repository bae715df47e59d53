package io.leveret.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.cluster.ClusterState;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.internal.cluster.Joiner;
import com.hazelcast.internal.serialization.InternalSerializationService;
import com.hazelcast.internal.serialization.impl.DefaultSerializationServiceBuilder;
import com.hazelcast.transaction.TransactionException;
import io.leveret.model.NodeName;
import io.leveret.node.LoggedLines;
import io.leveret.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Several members with the real engine, in one process. */
class HazelcastMembershipTest {
    private static final int TICK_SECONDS = 60;

    private final List<HazelcastMembership> open = new ArrayList<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();

    @AfterEach
    void closeAll() {
        open.forEach(HazelcastMembership::close);
    }

    private static MembershipSettings settings(String name, long boot, int port, List<Integer> ports, String cluster) {
        Member self = new Member(
                new NodeName(name),
                new UUID(1, name.hashCode()),
                boot,
                "1",
                TICK_SECONDS,
                Map.of("link", "127.0.0.1:" + port));
        Supplier<List<String>> seeds =
                () -> ports.stream().map(each -> "127.0.0.1:" + each).toList();
        return new MembershipSettings(self, "127.0.0.1", port, seeds, cluster);
    }

    private HazelcastMembership start(MembershipSettings settings, MembershipListener... listeners) {
        HazelcastMembership membership = begin(settings, listeners);
        await().until(() -> !membership.members().isEmpty());
        return membership;
    }

    private HazelcastMembership begin(MembershipSettings settings, MembershipListener... listeners) {
        HazelcastMembership membership = new HazelcastMembership(settings);
        // The list changes before listeners are notified, so one added after the start might get the first event.
        List.of(listeners).forEach(membership::addListener);
        membership.start((what, cause) -> faults.add(what));
        open.add(membership);
        return membership;
    }

    private static HazelcastInstance engine(MembershipSettings settings) {
        return Hazelcast.getHazelcastInstanceByName(HazelcastTuning.of(settings).getInstanceName());
    }

    @Test
    void membersNoticeEachOtherComeAndGo() {
        List<Integer> ports = FreePorts.choose(3);
        List<String> events = new CopyOnWriteArrayList<>();
        HazelcastMembership a = start(settings("a", 1, ports.get(0), ports, "secret"), new MembershipListener() {
            @Override
            public void onMemberAdded(Member member) {
                events.add("+" + member.node() + " " + member.boot() + " " + member.addresses());
            }

            @Override
            public void onMemberRemoved(Member member) {
                events.add("-" + member.node() + " " + member.boot());
            }
        });
        HazelcastMembership b = start(settings("b", 7, ports.get(1), ports, "secret"));
        String address = "{link=127.0.0.1:" + ports.get(1) + "}";
        await().untilAsserted(() ->
                assertThat(events).containsExactly("+a 1 {link=127.0.0.1:" + ports.get(0) + "}", "+b 7 " + address));
        assertThat(b.members().keySet()).extracting(NodeName::value).containsExactly("a", "b");

        // A closed connection is noticed long before net_ticktime has passed.
        long start = System.nanoTime();
        b.close();
        await().untilAsserted(() -> assertThat(events).contains("-b 7"));
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(TICK_SECONDS / 2));
        assertThat(a.members().keySet()).extracting(NodeName::value).containsExactly("a");

        start(settings("b", 8, ports.get(1), ports, "secret"));
        await().untilAsserted(() -> assertThat(events).contains("+b 8 " + address));

        // A member with another secret forms a cluster of its own.
        HazelcastMembership stranger = start(settings("x", 1, ports.get(2), ports, "other"));
        assertThat(stranger.members()).hasSize(1);
        assertThat(a.members()).hasSize(2);

        ClientConfig client = new ClientConfig();
        client.setClusterName("secret");
        client.setProperty("hazelcast.logging.type", "slf4j");
        client.getNetworkConfig().addAddress("127.0.0.1:" + ports.get(0));
        client.getConnectionStrategyConfig().getConnectionRetryConfig().setClusterConnectTimeoutMillis(500);
        assertThatThrownBy(() -> HazelcastClient.newHazelcastClient(client)).isInstanceOf(IllegalStateException.class);
    }

    /** Hazelcast freezes its cluster while it merges after a split. Anybody who knows the cluster name can end it. */
    @Test
    void anEngineThatIsRefusedOrEndedStartsAgain() {
        List<Integer> ports = FreePorts.choose(2);
        MembershipSettings first = settings("a", 1, ports.get(0), ports, "secret");
        HazelcastMembership a = start(first);
        engine(first).getCluster().changeClusterState(ClusterState.FROZEN);
        HazelcastMembership b;
        try (LoggedLines log = new LoggedLines()) {
            b = begin(settings("b", 1, ports.get(1), ports, "secret"));
            log.await("could not join");
            engine(first).getCluster().changeClusterState(ClusterState.ACTIVE);
            await().until(() -> a.members().size() == 2 && b.members().size() == 2);

            engine(first).getLifecycleService().terminate();
            log.await("it shut itself down");
        }
        await().until(() -> a.members().size() == 2 && b.members().size() == 2);
        assertThat(faults).isEmpty();
    }

    @Test
    void onlyTheCurrentSeedsAreDialled() {
        List<Integer> ports = FreePorts.choose(2);
        List<Integer> seeds = new CopyOnWriteArrayList<>();
        MembershipSettings first = settings("a", 1, ports.get(0), seeds, "secret");
        HazelcastMembership a = start(first);
        HazelcastMembership b = start(settings("b", 1, ports.get(1), seeds, "secret"));
        assertThat(a.members()).hasSize(1);

        seeds.addAll(ports);
        await().until(() -> a.members().size() == 2 && b.members().size() == 2);

        seeds.remove(ports.get(1));
        b.close();
        await().until(() -> a.members().size() == 1);
        // Packets that were meant for the member may still be retried at first.
        await().until(() -> !searchDials(engine(first), ports.get(1)));
    }

    /** Runs Hazelcast's periodic search for other clusters, and returns whether it connects to the port. */
    private static boolean searchDials(HazelcastInstance engine, int port) throws IOException {
        Joiner joiner = ((HazelcastInstanceProxy) engine).getOriginal().node.getJoiner();
        try (ServerSocketChannel listener = ServerSocketChannel.open()) {
            listener.bind(new InetSocketAddress("127.0.0.1", port)).configureBlocking(false);
            joiner.searchForOtherClusters();
            try (SocketChannel connection = listener.accept()) {
                return connection != null;
            }
        }
    }

    @Test
    void aTakenPortStopsTheNode() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            begin(settings("a", 1, taken.getLocalPort(), List.of(), "secret"));
            await().untilAsserted(() -> assertThat(faults).containsExactly("Hazelcast membership failed to start"));
        }
    }

    @Test
    void rejectionsOfOtherMembersAreDeserialised() {
        InternalSerializationService filtered = new DefaultSerializationServiceBuilder()
                .setConfig(HazelcastTuning.of(settings("a", 1, 1, List.of(), "secret"))
                        .getSerializationConfig())
                .build();

        for (Exception rejection :
                List.of(new IllegalArgumentException("no member"), new TransactionException("locked"))) {
            assertThat(filtered.<Exception>toObject(filtered.toData(rejection))).hasSameClassAs(rejection);
        }
    }

    @Test
    void noJavaObjectIsDeserialised() {
        MembershipSettings settings = settings("a", 1, 1, List.of(), "secret");
        InternalSerializationService open = new DefaultSerializationServiceBuilder().build();
        InternalSerializationService filtered = new DefaultSerializationServiceBuilder()
                .setConfig(HazelcastTuning.of(settings).getSerializationConfig())
                .build();
        assertThat(open.<Object>toObject(open.toData(new StringBuilder("x")))).isNotNull();
        assertThatThrownBy(() -> filtered.toObject(open.toData(new StringBuilder("x"))))
                .hasStackTraceContaining("SecurityException");
    }
}
