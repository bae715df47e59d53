package io.leveret.node.cluster.discovery;

import io.leveret.model.Causes;
import io.leveret.model.MemberAddress;
import io.leveret.model.Networks;
import io.leveret.model.NodeName;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the IP addresses of peers whose host names do not resolve, as with {@code docker run --link}, where a container
 * knows only the names of earlier ones. Nodes periodically exchange {@link AddressAnnouncement}s.
 *
 * <p>An announced or stored address is only a candidate, because containers reuse each other's addresses. It overrides
 * a name only while that name does not resolve and the expected node responds there. The current address is preferred,
 * so that a clone cannot displace a running node.
 *
 * <p>Deterministic and thread-safe. Tracks the members, and at most {@link #MAX_PEERS} nodes that have called recently.
 */
public final class PeerLocator {
    private static final int MAX_PEERS = 256;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long CALLER_EXPIRY_NANOS = 3 * REFRESH_NANOS;

    /** Non-blocking access to DNS and the peers. Every future completes within a few seconds. */
    public interface Network {
        CompletableFuture<Boolean> isResolvable(String host);

        /**
         * Sends an announcement, unless it is null, and fetches the peer's. The result is empty for a release that has
         * none. Fails with a {@link TimeoutException} if the peer accepts the connection but is slow to respond.
         *
         * @param ip where to connect, or null to use the peer's host name
         */
        CompletableFuture<Optional<AddressAnnouncement>> exchange(
                MemberAddress peer, @Nullable InetAddress ip, @Nullable AddressAnnouncement announcement);
    }

    private enum State {
        UNKNOWN,
        /** The name resolves, and the peer responds. */
        RESOLVED,
        /** The name does not resolve, but the peer responds at its last known address. */
        LOCATED,
        /** The name does not resolve, and the peer responds at no candidate address. */
        MISSING
    }

    private static final class Peer {
        State state = State.UNKNOWN;
        Map<String, String> announced = Map.of();
        boolean isChecking;
        long checkedNanos;
        long neededNanos;

        Peer(long nowNanos) {
            checkedNanos = nowNanos - REFRESH_NANOS;
        }
    }

    private record Response(InetAddress ip, Optional<AddressAnnouncement> announcement, boolean isSlow) {}

    private final MemberAddress self;
    private final Supplier<String> localIp;
    private final Network network;
    private final Map<MemberAddress, Peer> peers = new LinkedHashMap<>();
    private final Map<String, String> lastKnown = new TreeMap<>();
    private Roster roster = new Roster(Roster.NO_ID, List.of());

    /** @param stored the {@link #memberAddresses} of the previous process */
    public PeerLocator(MemberAddress self, Supplier<String> localIp, Map<String, String> stored, Network network) {
        this.self = self;
        this.localIp = localIp;
        this.network = network;
        lastKnown.putAll(stored);
    }

    /** Starts the checks that are due. {@code others} are needed besides the members, as during a join. */
    public synchronized void poll(Roster current, List<MemberAddress> others, long nowNanos) {
        roster = current;
        List<MemberAddress> needed =
                Stream.concat(current.members().stream(), others.stream()).toList();
        needed.forEach(address -> track(address, nowNanos));
        peers.values().removeIf(peer -> nowNanos - peer.neededNanos > CALLER_EXPIRY_NANOS);
        lastKnown
                .keySet()
                .retainAll(peers.keySet().stream().map(PeerLocator::nameOf).toList());
        // Any peer may know the address of a missing one.
        boolean isUrgent = !others.isEmpty() || peers.values().stream().anyMatch(peer -> peer.state == State.MISSING);
        peers.forEach((address, peer) -> {
            long interval = peer.state == State.RESOLVED && !isUrgent ? REFRESH_NANOS : RETRY_NANOS;
            if (!peer.isChecking && nowNanos - peer.checkedNanos >= interval) {
                peer.isChecking = true;
                peer.checkedNanos = nowNanos;
                // Announce nothing to a mere caller, or two former peers would keep each other's entries alive.
                check(address, peer, needed.contains(address) ? announcement() : null);
            }
        });
    }

    /** Records the candidate addresses from a caller, which need not be a member yet. */
    public synchronized void onAnnouncement(AddressAnnouncement announcement, long nowNanos) {
        MemberAddress sender = MemberAddress.parse(announcement.member());
        Peer peer = peers.size() < MAX_PEERS || peers.containsKey(sender) ? track(sender, nowNanos) : null;
        if (peer != null) {
            peer.announced = announcement.addresses();
        }
    }

    public synchronized AddressAnnouncement announcement() {
        Map<String, String> addresses = memberAddresses();
        addresses.put(nameOf(self), localIp.get());
        return new AddressAnnouncement(self.toString(), roster.clusterId(), addresses);
    }

    /** Returns the last known IP addresses of the other members, by node name. */
    public synchronized Map<String, String> memberAddresses() {
        Map<String, String> addresses = new TreeMap<>(lastKnown);
        addresses
                .keySet()
                .retainAll(roster.names().stream().map(NodeName::value).toList());
        return addresses;
    }

    /** Returns the addresses to use instead of DNS, by host name. */
    public synchronized Map<String, InetAddress> overrides() {
        Map<String, InetAddress> overrides = new TreeMap<>();
        peers.forEach((address, peer) -> {
            if (peer.state == State.LOCATED) {
                ipOf(address, lastKnown).ifPresent(ip -> overrides.putIfAbsent(address.host(), ip));
            }
        });
        return overrides;
    }

    private @Nullable Peer track(MemberAddress address, long nowNanos) {
        if (address.name().equals(self.name()) || (isLiteral(address) && isLiteral(self))) {
            return null;
        }
        Peer peer = peers.computeIfAbsent(address, key -> new Peer(nowNanos));
        peer.neededNanos = nowNanos;
        return peer;
    }

    private void check(MemberAddress address, Peer peer, @Nullable AddressAnnouncement announcement) {
        network.isResolvable(address.host())
                .thenCompose(isResolvable -> isResolvable
                        ? network.exchange(address, null, announcement)
                                .thenApply(response -> onResolved(address, peer, response))
                        : queryCandidates(address, announcement)
                                .thenApply(responses -> selectCandidate(address, peer, responses)))
                .exceptionally(failure -> State.UNKNOWN)
                .thenAccept(state -> onChecked(peer, state));
    }

    private synchronized void onChecked(Peer peer, State state) {
        peer.state = state;
        peer.isChecking = false;
    }

    private synchronized State onResolved(MemberAddress address, Peer peer, Optional<AddressAnnouncement> response) {
        response.filter(announcement -> isFrom(address, announcement)).ifPresent(announcement -> {
            peer.announced = announcement.addresses();
            ipOf(address, peer.announced).ifPresent(ip -> lastKnown.put(nameOf(address), ip.getHostAddress()));
        });
        return State.RESOLVED;
    }

    /** Queries all candidates in parallel. The response from the last known address comes first. */
    private synchronized CompletableFuture<List<Response>> queryCandidates(
            MemberAddress address, @Nullable AddressAnnouncement announcement) {
        List<CompletableFuture<Response>> responses = Stream.concat(
                        Stream.of(lastKnown), peers.values().stream().map(peer -> peer.announced))
                .flatMap(addresses -> ipOf(address, addresses).stream())
                .distinct()
                .map(ip -> network.exchange(address, ip, announcement)
                        .thenApply(response -> new Response(ip, response, false))
                        .exceptionally(failure ->
                                new Response(ip, Optional.empty(), Causes.unwrap(failure) instanceof TimeoutException)))
                .toList();
        return CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
                .thenApply(
                        done -> responses.stream().map(CompletableFuture::join).toList());
    }

    private synchronized State selectCandidate(MemberAddress address, Peer peer, List<Response> responses) {
        // A member that was wiped has another cluster id, and must still be reached to be brought back.
        Optional<Response> best = responses.stream()
                .filter(response -> response.announcement()
                        .filter(found -> isFrom(address, found))
                        .isPresent())
                .min(Comparator.comparing(response ->
                        !response.announcement().orElseThrow().cluster().equals(roster.clusterId())));
        if (best.isEmpty()) {
            return peer.state == State.LOCATED && responses.get(0).isSlow() ? State.LOCATED : State.MISSING;
        }
        peer.announced = best.get().announcement().orElseThrow().addresses();
        lastKnown.put(nameOf(address), best.get().ip().getHostAddress());
        return State.LOCATED;
    }

    private static boolean isFrom(MemberAddress address, AddressAnnouncement announcement) {
        return announcement.member().equals(address.toString());
    }

    private static Optional<InetAddress> ipOf(MemberAddress address, Map<String, String> addresses) {
        return Networks.address(addresses.getOrDefault(nameOf(address), ""));
    }

    private static boolean isLiteral(MemberAddress address) {
        return address.host().startsWith("[")
                || Networks.address(address.host()).isPresent();
    }

    private static String nameOf(MemberAddress address) {
        return address.name().value();
    }
}
