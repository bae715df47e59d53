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
    private final List<Runnable> tasks = new CopyOnWriteArrayList<>();
    private final Predicate<NodeName> isSilent;
    /** The boot on the last link to each node, until that process has ended. */
    private final Map<NodeName, Long> proved = new ConcurrentHashMap<>();

    private final Map<NodeName, Long> ended = new ConcurrentHashMap<>();
    private volatile @Nullable Membership membership;

    /**
     * Before {@link PeerTransport#members} is first called.
     *
     * @param isSilent whether a node has not answered Raft for net_ticktime
     */
    public FailureDetector(PeerTransport transport, Predicate<NodeName> isSilent) {
        this.isSilent = isSilent;
        this.transport = transport;
        transport.listen(this);
    }

    /** From now on membership counts, too. */
    public void listenTo(Membership started) {
        membership = started;
        started.addListener(this);
    }

    @Override
    public @Nullable Long seenBoot(NodeName node) {
        PeerLink link = transport.link(node);
        if (link != null && link.isConnected()) {
            return link.peerBoot();
        }
        Membership known = membership;
        Member member = known == null ? null : known.members().get(node);
        Long boot = proved.get(node);
        return boot != null && member != null && member.boot() == boot && !isSilent.test(node) ? boot : null;
    }

    @Override
    public boolean hasEnded(NodeName node, long boot) {
        return Long.valueOf(boot).equals(ended.get(node));
    }

    @Override
    public void onChange(Runnable task) {
        tasks.add(task);
    }

    private void changed() {
        tasks.forEach(Runnable::run);
    }

    @Override
    public void appeared(Member member) {
        changed();
    }

    @Override
    public void vanished(Member member) {
        changed();
    }

    @Override
    public void processEnded(PeerLink link) {
        proved.remove(link.peer(), link.peerBoot());
        ended.put(link.peer(), link.peerBoot());
        changed();
    }

    @Override
    public void linkUp(PeerLink link) {
        proved.put(link.peer(), link.peerBoot());
        ended.remove(link.peer());
        changed();
    }

    @Override
    public void interrupted(PeerLink link) {
        changed();
    }

    @Override
    public void resumed(PeerLink link) {
        changed();
    }

    @Override
    public void linkDown(PeerLink link) {
        changed();
    }
}
