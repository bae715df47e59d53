package io.leveret.node.server.coordination;

import io.leveret.model.NodeName;
import io.leveret.model.timeline.ClusterEvent;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.placement.LinkMap;
import io.leveret.node.cluster.placement.LinkTracker;
import io.leveret.node.cluster.placement.PlacementController;
import io.leveret.node.cluster.placement.RaftSuccessorSelector;
import io.leveret.node.cluster.placement.Reachability;
import io.leveret.node.cluster.placement.ReachabilityTracker;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.control.spi.PeerLinkStatus;
import io.leveret.node.control.timeline.Timeline;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges link reports with all peers, and passes them to the components that move queue leaders and the Raft
 * leadership away from a broken link. See docs/internals/replication.md, "Broken links". Owned by the executor, and
 * stops with it. Holds one entry per node.
 */
public final class PartitionHealer {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionHealer.class);
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REQUEST_TIMEOUT_NANOS = 2 * ROUND_NANOS;

    private final RatisMetadataStore store;
    private final PeerLinkStatus localLinks;
    private final Timeline timeline;
    private final SerialExecutor executor;
    private final PeerRequests requests;
    private final LinkTracker tracker;
    private final ReachabilityTracker reachabilityTracker = new ReachabilityTracker();
    private final RaftSuccessorSelector successors;
    /** The nodes whose current partition is already in the timeline. */
    private final Set<NodeName> recordedNodes = new HashSet<>();

    private volatile LinkMap.Report localReport = LinkMap.Report.EMPTY;

    /** Must be created before the first call to {@link PeerTransport#setMembers}. Responds to peers from then on. */
    public PartitionHealer(
            RatisMetadataStore store,
            PeerTransport transport,
            PeerLinkStatus localLinks,
            Timeline timeline,
            SerialExecutor executor) {
        this.store = store;
        this.localLinks = localLinks;
        this.timeline = timeline;
        this.executor = executor;
        this.tracker = new LinkTracker(store.localNode());
        this.successors = new RaftSuccessorSelector(store.localNode());
        this.requests = PeerRequests.register(
                transport,
                PeerServiceId.LINK_REPORTS,
                TrafficClass.LIVE,
                executor,
                (peer, request) -> CompletableFuture.completedFuture(LinkReportCodec.encode(localReport)));
    }

    /** Starts polling the peers. Must be called only once, from any thread. */
    public void start(PlacementController controller) {
        executor.execute(() -> runRound(controller));
    }

    private void runRound(PlacementController controller) {
        executor.schedule(() -> runRound(controller), ROUND_NANOS);
        ClusterImage image = store.cluster();
        LinkMap links = tracker.finishRound(localLinks.brokenPeers());
        localReport = links.reportOf(store.localNode());
        tracker.peers(image).stream().filter(localLinks::isConnected).forEach(this::requestReport);

        Reachability reachability = reachabilityTracker.onRound(image, links);
        recordPartitions(image, reachability);
        controller.setReachability(reachability);
        NodeName successor = successors.onRound(image, links, store::hasRecentResponseFrom);
        if (successor != null) {
            LOG.warn(
                    "a link of this node is broken: transferring the Raft leadership to {}, which reaches all nodes",
                    successor);
            store.transferRaftLeadership(successor);
        }
    }

    private void requestReport(NodeName peer) {
        requests.request(peer, ByteBuffer.allocate(0), REQUEST_TIMEOUT_NANOS).thenAccept(response -> {
            if (response instanceof PeerResponse.Success success) {
                tracker.onResponse(peer, LinkReportCodec.decode(success.payload()));
            }
        });
    }

    private void recordPartitions(ClusterImage image, Reachability reachability) {
        recordedNodes.removeIf(
                node -> !image.isLive(node) || reachability.fullyConnected().contains(node));
        if (!reachability.isHealable() || !store.isRaftLeader()) {
            return;
        }
        reachability.partitioned().forEach((node, peers) -> {
            if (recordedNodes.add(node)) {
                String cause = "It cannot reach " + join(peers, " and ") + ". Its queue leaders move to "
                        + join(reachability.fullyConnected(), " or ") + " where a synchronised mirror may take over.";
                LOG.warn("node {} has a broken link. {}", node, cause);
                timeline.recordEvent(ClusterEvent.PARTITIONED, node, cause);
            }
        });
    }

    private static String join(Collection<NodeName> nodes, String separator) {
        return nodes.stream().sorted().map(NodeName::value).collect(Collectors.joining(separator));
    }
}
