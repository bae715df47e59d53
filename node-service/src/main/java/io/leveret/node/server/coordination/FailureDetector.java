package io.leveret.node.server.coordination;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.membership.Member;
import io.leveret.node.cluster.membership.Membership;
import io.leveret.node.cluster.membership.MembershipListener;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerListener;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.placement.Liveness;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Determines which node processes are alive. A process is alive while its peer connection is up. If the connection
 * breaks, Hazelcast membership decides. Hazelcast is unauthenticated, so it is trusted only for a process that has
 * connected before, and only if the node neither refuses connections nor has long been silent in Raft.
 */
public final class FailureDetector implements Liveness, PeerListener, MembershipListener {
    private final PeerTransport transport;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Predicate<NodeName> isSilent;
    /** For each node, the id of the process that last authenticated as a peer. Removed when that process exits. */
    private final Map<NodeName, Long> authenticatedBoots = new ConcurrentHashMap<>();

    private final Map<NodeName, Long> exitedBoots = new ConcurrentHashMap<>();
    private volatile @Nullable Membership membership;

    /**
     * Must be created before the first call to {@link PeerTransport#setMembers}. {@code isSilent} tests whether a node
     * has not responded to Raft for net_ticktime.
     */
    public FailureDetector(PeerTransport transport, Predicate<NodeName> isSilent) {
        this.isSilent = isSilent;
        this.transport = transport;
        transport.addListener(this);
    }

    /** Starts taking Hazelcast membership into account. */
    public void listenTo(Membership newMembership) {
        membership = newMembership;
        newMembership.addListener(this);
    }

    @Override
    public @Nullable Long seenBoot(NodeName node) {
        PeerLink link = transport.link(node);
        if (link != null && link.isConnected()) {
            return link.peerBoot();
        }
        Membership currentMembership = membership;
        Member member =
                currentMembership == null ? null : currentMembership.members().get(node);
        Long boot = authenticatedBoots.get(node);
        return boot != null && member != null && member.boot() == boot && !isSilent.test(node) ? boot : null;
    }

    @Override
    public boolean hasExited(NodeName node, long boot) {
        return Long.valueOf(boot).equals(exitedBoots.get(node));
    }

    @Override
    public void addChangeListener(Runnable task) {
        listeners.add(task);
    }

    private void notifyListeners() {
        listeners.forEach(Runnable::run);
    }

    @Override
    public void onMemberAdded(Member member) {
        notifyListeners();
    }

    @Override
    public void onMemberRemoved(Member member) {
        notifyListeners();
    }

    @Override
    public void onPeerExited(PeerLink link) {
        authenticatedBoots.remove(link.peer(), link.peerBoot());
        exitedBoots.put(link.peer(), link.peerBoot());
        notifyListeners();
    }

    @Override
    public void onLinkUp(PeerLink link) {
        authenticatedBoots.put(link.peer(), link.peerBoot());
        exitedBoots.remove(link.peer());
        notifyListeners();
    }

    @Override
    public void onLinkInterrupted(PeerLink link) {
        notifyListeners();
    }

    @Override
    public void onLinkResumed(PeerLink link) {
        notifyListeners();
    }

    @Override
    public void onLinkDown(PeerLink link) {
        notifyListeners();
    }
}
