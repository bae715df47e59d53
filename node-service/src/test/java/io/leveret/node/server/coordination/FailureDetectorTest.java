package io.leveret.node.server.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.membership.Member;
import io.leveret.node.cluster.membership.Membership;
import io.leveret.node.cluster.membership.MembershipListener;
import io.leveret.node.cluster.peer.LinkProbe;
import io.leveret.node.cluster.peer.NettyPeerTransport;
import io.leveret.node.cluster.peer.PeerConfig;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.testing.FreePorts;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FailureDetectorTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");

    private final EventLoops loops = new EventLoops(1, (what, cause) -> {});
    private final NettyPeerTransport own = transport(A, 1);
    private final NettyPeerTransport other = transport(B, 7);
    private final Set<NodeName> silent = new HashSet<>();
    private final FailureDetector seen = new FailureDetector(own, silent::contains);
    private final SortedMap<NodeName, Member> members = new TreeMap<>();
    private final AtomicInteger changes = new AtomicInteger();

    private NettyPeerTransport transport(NodeName name, long boot) {
        return new NettyPeerTransport(
                new PeerConfig(
                        name, boot, new InetSocketAddress("127.0.0.1", 0), "secret".getBytes(UTF_8), 10_000, null),
                loops,
                new SecureRandomness());
    }

    @AfterEach
    void close() {
        own.close();
        other.close();
        loops.close();
    }

    private void listed(long boot) {
        members.put(B, new Member(B, new UUID(0, 0), boot, "", 10, Map.of()));
    }

    private final class Listed implements Membership {
        @Override
        public SortedMap<NodeName, Member> members() {
            return members;
        }

        @Override
        public void addListener(MembershipListener listener) {}
    }

    @Test
    void membershipOnlyConfirmsAProcessThatALinkHasProved() {
        seen.addChangeListener(changes::incrementAndGet);
        seen.listenTo(new Listed());
        listed(7);
        assertThat(seen.seenBoot(B)).isNull();

        own.setMembers(Map.of(B, new InetSocketAddress("127.0.0.1", other.start())));
        await().until(() -> seen.seenBoot(B) != null);
        assertThat(seen.seenBoot(B)).isEqualTo(7);
        await().until(() -> changes.get() == 1);

        listed(8);
        assertThat(seen.seenBoot(B)).as("anybody can claim a later process").isEqualTo(7);

        other.close();
        await().until(() -> changes.get() == 2);
        assertThat(seen.seenBoot(B)).isNull();
        listed(7);
        assertThat(seen.seenBoot(B)).isEqualTo(7);
        silent.add(B);
        assertThat(seen.seenBoot(B)).as("anybody can claim that it still runs").isNull();
        silent.clear();
        members.clear();
        assertThat(seen.seenBoot(B)).isNull();
    }

    @Test
    void aProcessThatHasEndedIsNotSeenHoweverLongMembershipListsIt() {
        seen.listenTo(new Listed());
        listed(7);
        own.setMembers(Map.of(B, new InetSocketAddress("127.0.0.1", other.start())));
        PeerLink link = await().until(() -> own.link(B), Objects::nonNull);
        own.setMembers(
                Map.of(B, new InetSocketAddress("127.0.0.1", FreePorts.choose(1).get(0))));
        LinkProbe.breakConnection(link);
        await().until(() -> seen.seenBoot(B) == null);
    }
}
