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
 * A process is seen while it can be heard on its link. When the link breaks, membership tells whether the process is
 * still there. Hazelcast has no authentication, so its word counts only for a process that a link has proved, and only
 * while nothing better contradicts it: its machine refuses connections, or Raft has not heard it for long.
 */
public final class FailureDetector implements Liveness, PeerListener, MembershipListener {
    private final PeerTransport transport;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Predicate<NodeName> isSilent;
    /** The boot on the last link to each node, until that process has ended. */
    private final Map<NodeName, Long> authenticatedBoots = new ConcurrentHashMap<>();

    private final Map<NodeName, Long> exitedBoots = new ConcurrentHashMap<>();
    private volatile @Nullable Membership membership;

    /**
     * Before {@link PeerTransport#setMembers} is first called.
     *
     * @param isSilent whether a node has not answered Raft for net_ticktime
     */
    public FailureDetector(PeerTransport transport, Predicate<NodeName> isSilent) {
        this.isSilent = isSilent;
        this.transport = transport;
        transport.addListener(this);
    }

    /** From now on membership counts, too. */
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
