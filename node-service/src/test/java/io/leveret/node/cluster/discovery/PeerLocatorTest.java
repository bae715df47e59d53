package io.leveret.node.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.MemberAddress;
import java.net.ConnectException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerLocatorTest {
    private static final MemberAddress A = MemberAddress.parse("rabbit@a=a");
    private static final MemberAddress B = MemberAddress.parse("rabbit@b=b");
    private static final MemberAddress C = MemberAddress.parse("rabbit@c=c");

    private final Map<String, PeerLocator> nodesByIp = new TreeMap<>();
    private final Map<String, Roster> rostersByIp = new HashMap<>();
    private final Map<String, String> dns = new HashMap<>(Map.of("a", "10.0.0.1"));
    private final Set<String> slowIps = new HashSet<>();
    private long now;

    private final PeerLocator a = start(A, "10.0.0.1", Map.of());
    private final PeerLocator b = start(B, "10.0.0.2", Map.of());
    private final PeerLocator c = start(C, "10.0.0.3", Map.of());

    private final class SimulatedNetwork implements PeerLocator.Network {
        @Override
        public CompletableFuture<Boolean> isResolvable(String host) {
            return CompletableFuture.completedFuture(dns.containsKey(host));
        }

        @Override
        public CompletableFuture<Optional<AddressAnnouncement>> exchange(
                MemberAddress peer, InetAddress ip, AddressAnnouncement announcement) {
            String target = ip == null ? dns.get(peer.host()) : ip.getHostAddress();
            PeerLocator node = nodesByIp.get(target);
            if (node == null || slowIps.contains(target)) {
                return CompletableFuture.failedFuture(node == null ? new ConnectException() : new TimeoutException());
            }
            if (announcement != null) {
                node.onAnnouncement(announcement, now);
            }
            return CompletableFuture.completedFuture(Optional.of(node.announcement()));
        }
    }

    private PeerLocator start(MemberAddress self, String ip, Map<String, String> stored) {
        PeerLocator node = new PeerLocator(self, () -> ip, stored, new SimulatedNetwork());
        nodesByIp.put(ip, node);
        rostersByIp.put(ip, new Roster("id", List.of(A, B, C)));
        return node;
    }

    private void runSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += TimeUnit.SECONDS.toNanos(1);
            nodesByIp.forEach((ip, node) -> node.poll(rostersByIp.get(ip), List.of(), now));
        }
    }

    private static List<String> overrides(PeerLocator node) {
        return node.overrides().entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue().getHostAddress())
                .toList();
    }

    @BeforeEach
    void converge() {
        runSeconds(4);
    }

    @Test
    void locatesPeersThroughCommonNode() {
        assertThat(overrides(a)).containsExactly("b=10.0.0.2", "c=10.0.0.3");
        assertThat(overrides(b)).containsExactly("c=10.0.0.3");
        assertThat(overrides(c)).containsExactly("b=10.0.0.2");
    }

    @Test
    void followsDnsWheneverItResolves() {
        dns.clear();
        dns.put("b", "10.0.0.99");
        runSeconds(31);

        assertThat(overrides(c)).containsExactly("a=10.0.0.1");
    }

    @Test
    void dropsAddressThatAnotherNodeHasTaken() {
        nodesByIp.remove("10.0.0.3");
        start(C, "10.0.0.2", c.memberAddresses());
        runSeconds(1);

        assertThat(overrides(a)).doesNotContain("b=10.0.0.2");
        runSeconds(1);
        assertThat(overrides(a)).containsExactly("c=10.0.0.2");
    }

    @Test
    void keepsSlowPeerButNotStoppedPeer() {
        slowIps.add("10.0.0.2");
        nodesByIp.remove("10.0.0.3");
        runSeconds(2);

        assertThat(overrides(a)).containsExactly("b=10.0.0.2");
    }

    @Test
    void cloneDoesNotDisplaceRunningNode() {
        start(B, "10.0.0.9", b.memberAddresses());
        runSeconds(60);

        assertThat(overrides(a)).contains("b=10.0.0.2");
    }

    @Test
    void prefersMemberOverNamesakeInAnotherCluster() {
        rostersByIp.put("10.0.0.2", new Roster("other", List.of(B)));
        start(B, "10.0.0.9", Map.of());
        runSeconds(4);

        assertThat(overrides(a)).contains("b=10.0.0.9");
    }

    @Test
    void expiresFormerMembers() {
        rostersByIp.replaceAll((ip, roster) -> roster.without(C.name()));
        rostersByIp.put("10.0.0.3", new Roster("other", List.of(C)));
        runSeconds(100);

        assertThat(overrides(a)).containsExactly("b=10.0.0.2");
        assertThat(a.memberAddresses()).containsOnlyKeys("rabbit@b");
        assertThat(overrides(c)).isEmpty();
    }
}
