package io.leveret.node.server.lifecycle;

import io.leveret.model.Causes;
import io.leveret.model.MemberAddress;
import io.leveret.node.cluster.discovery.AddressAnnouncement;
import io.leveret.node.cluster.discovery.PeerLocator;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.BlockingThread;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.PeerHosts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link PeerLocator} on DNS and the control API, applies its results to {@link PeerHosts}, and stores the
 * members' addresses for the next start. Thread-safe, except that {@link #poll} belongs to one thread.
 */
public final class PeerAddressManager {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAddressManager.class);

    /** Shorter than the connect timeouts, which would expire during a slower lookup. */
    private static final long LOOKUP_TIMEOUT_MILLIS = 1_500;

    private final NodeConfig config;
    private final ClusterJoin clusterJoin;
    private final NodeClock clock;
    private final AtomicFile file;
    private final PeerLocator locator;
    private volatile List<MemberAddress> joinTargets = List.of();
    private Map<String, InetAddress> applied = Map.of();
    private Map<String, String> stored;

    PeerAddressManager(NodeConfig config, ClusterJoin clusterJoin, NodeClock clock) {
        this.config = config;
        this.clusterJoin = clusterJoin;
        this.clock = clock;
        this.file = new AtomicFile(config.dataDirectory().resolve("peer-addresses"));
        this.stored = read(file);
        this.locator = new PeerLocator(
                config.self(), config::clusterInterface, stored, new SystemNetwork(clusterJoin.majorityFinder()));
    }

    /** Starts the checks that are due, and applies the results of earlier ones. Blocks only for the disk. */
    public void poll() {
        try {
            Roster roster = clusterJoin.files().roster().orElse(new Roster(Roster.NO_ID, config.members()));
            locator.poll(roster, joinTargets, clock.nanoTime());
            apply(locator.overrides());
            store(locator.memberAddresses());
        } catch (IOException e) {
            LOG.debug("cannot update the addresses of the other nodes, will retry", e);
        }
    }

    /** Sets the members of a cluster that this node is about to join, so that both sides locate each other. */
    void setJoinTargets(List<MemberAddress> members) {
        joinTargets = members;
    }

    AddressAnnouncement exchange(@Nullable AddressAnnouncement announcement) {
        if (announcement != null) {
            locator.onAnnouncement(announcement, clock.nanoTime());
        }
        return locator.announcement();
    }

    private void apply(Map<String, InetAddress> overrides) {
        applied.keySet().stream().filter(host -> !overrides.containsKey(host)).forEach(PeerHosts::remove);
        overrides.forEach((host, ip) -> {
            if (!ip.equals(applied.get(host))) {
                LOG.info("host {} does not resolve, using its announced address {}", host, ip.getHostAddress());
                PeerHosts.put(host, ip);
            }
        });
        applied = overrides;
    }

    private void store(Map<String, String> addresses) throws IOException {
        if (!addresses.equals(stored)) {
            StringBuilder text = new StringBuilder();
            addresses.forEach((node, ip) -> text.append(ip + " " + node + "\n"));
            file.write(text.toString().getBytes(StandardCharsets.UTF_8));
            stored = addresses;
        }
    }

    /** Reads the stored addresses. They need no checksum, because each is verified before it is used. */
    private static Map<String, String> read(AtomicFile file) {
        try {
            return new String(file.read().orElse(new byte[0]), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split(" ", 2))
                    .filter(fields -> fields.length == 2)
                    .collect(Collectors.toMap(fields -> fields[1], fields -> fields[0], (first, second) -> second));
        } catch (IOException e) {
            LOG.warn("cannot read {}: {}", file, Causes.describe(e));
            return Map.of();
        }
    }

    private static final class SystemNetwork implements PeerLocator.Network {
        private final MajorityFinder finder;
        private final Map<String, CompletableFuture<Boolean>> lookups = new ConcurrentHashMap<>();

        SystemNetwork(MajorityFinder finder) {
            this.finder = finder;
        }

        /** Coalesces lookups, so that an unresponsive DNS server blocks at most one thread per host. */
        @Override
        public CompletableFuture<Boolean> isResolvable(String host) {
            lookups.values().removeIf(CompletableFuture::isDone);
            return lookups.computeIfAbsent(host, SystemNetwork::startLookup)
                    .copy()
                    .completeOnTimeout(false, LOOKUP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        }

        private static CompletableFuture<Boolean> startLookup(String host) {
            CompletableFuture<Boolean> result = new CompletableFuture<>();
            try (BlockingThread thread = new BlockingThread("peer-lookup", result::completeExceptionally)) {
                thread.execute(() -> result.complete(!new InetSocketAddress(host, 0).isUnresolved()));
            }
            return result;
        }

        @Override
        public CompletableFuture<Optional<AddressAnnouncement>> exchange(
                MemberAddress peer, @Nullable InetAddress ip, @Nullable AddressAnnouncement announcement) {
            String host = ip == null ? peer.host() : PeerHosts.toUriHost(ip);
            return finder.client().exchangeAddresses(host + ":" + peer.controlPort(), announcement);
        }
    }
}
