package io.leveret.node.control.discard;

import io.leveret.model.NodeName;
import io.leveret.node.broker.discard.DiscardLog;
import io.leveret.node.broker.discard.DiscardPage;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Pushes the changes of the {@link DiscardLog} to the other nodes, including those that it got from a third node, which
 * may since have died. Each peer has at most one page in flight. Thread-safe.
 */
public final class DiscardPeers {
    /** Measured on the heap. The JSON is usually half as large. */
    private static final int MAX_PAGE_BYTES = 512 << 10;

    /** The number of rounds that skip a node of release 1.3.0, which responds with 404. */
    private static final int OUTDATED_PEER_ROUNDS = 30;

    /**
     * A request to merge a page.
     *
     * @param session changes when the sender has restarted or dropped records, and so asks for all of the receiver's
     */
    public record Push(String cluster, String node, String session, DiscardPage page) {
        public Push {
            Objects.requireNonNull(cluster);
            Objects.requireNonNull(node);
            Objects.requireNonNull(session);
            Objects.requireNonNull(page);
        }
    }

    @FunctionalInterface
    interface Transport {
        /** Returns the HTTP status. */
        CompletionStage<Integer> send(NodeName node, Push push);
    }

    private static final class Peer {
        final String session;
        String deliveredSession = "";
        long deliveredSequence;
        int roundsToSkip;
        CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

        Peer(String session) {
            this.session = session;
        }
    }

    private final String clusterId;
    private final NodeName localNode;
    private final String boot;
    private final DiscardLog log;
    private final Transport transport;
    private final Map<NodeName, Peer> peers = new HashMap<>();

    /** @param boot identifies this start of the node */
    DiscardPeers(String clusterId, NodeName localNode, String boot, DiscardLog log, Transport transport) {
        this.clusterId = clusterId;
        this.localNode = localNode;
        this.boot = boot;
        this.log = log;
        this.transport = transport;
    }

    /** Sends each node the next page that it lacks, if any. Completes when no page is in flight to them. */
    synchronized CompletableFuture<?> push(List<NodeName> nodes) {
        return CompletableFuture.allOf(nodes.stream().map(this::push).toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<?> push(NodeName node) {
        Peer peer = peers.computeIfAbsent(node, name -> new Peer(""));
        String session = boot + "/" + log.reloadCount();
        if (peer.roundsToSkip > 0) {
            peer.roundsToSkip--;
        } else if (peer.inFlight.isDone()
                && (peer.deliveredSequence < log.sequence() || !peer.deliveredSession.equals(session))) {
            Push push = new Push(
                    clusterId, localNode.value(), session, log.pageAfter(peer.deliveredSequence, MAX_PAGE_BYTES));
            peer.inFlight = transport
                    .send(node, push)
                    .exceptionally(failure -> 0)
                    .thenAccept(status -> onResponse(peer, push, status))
                    .toCompletableFuture();
        }
        return peer.inFlight;
    }

    private synchronized void onResponse(Peer peer, Push push, int status) {
        if (status == 204) {
            peer.deliveredSession = push.session;
            peer.deliveredSequence = push.page.last();
        } else if (status == 404) {
            peer.roundsToSkip = OUTDATED_PEER_ROUNDS;
        }
    }

    /** Merges a peer's page. Returns false if the peer must send it again later. */
    boolean receive(Push push) {
        if (!push.cluster.equals(clusterId)) {
            return false;
        }
        synchronized (this) {
            peers.compute(
                    new NodeName(push.node),
                    (node, peer) -> peer != null && peer.session.equals(push.session) ? peer : new Peer(push.session));
        }
        return log.merge(push.page);
    }

    /** Removes the state of nodes that have left the cluster. */
    synchronized void retain(Collection<NodeName> members) {
        peers.keySet().retainAll(members);
    }
}
