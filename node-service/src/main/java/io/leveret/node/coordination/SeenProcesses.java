package io.leveret.node.coordination;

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
import org.jspecify.annotations.Nullable;

/**
 * A process is seen while membership lists it, or while it can be heard on its link. After a partition the two return at
 * different times, and membership may even drop a process that this node is still connected to. Membership lists a
 * process for up to some seconds after its end, so the transport may know better.
 */
public final class SeenProcesses implements Liveness, PeerListener, MembershipListener {
    private final PeerTransport transport;
    private final List<Runnable> tasks = new CopyOnWriteArrayList<>();
    private final Map<NodeName, Long> ended = new ConcurrentHashMap<>();
    private volatile @Nullable Membership membership;

    /** Before {@link PeerTransport#members} is first called. */
    public SeenProcesses(PeerTransport transport) {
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
        Long linked = link == null || !link.isConnected() ? null : Long.valueOf(link.peerBoot());
        Membership known = membership;
        Member member = known == null ? null : known.members().get(node);
        if (member != null && member.boot() <= ended.getOrDefault(node, Long.MIN_VALUE)) {
            member = null;
        }
        if (linked == null || member == null) {
            return linked != null ? linked : member == null ? null : Long.valueOf(member.boot());
        }
        return Math.max(linked, member.boot());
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
        ended.put(link.peer(), link.peerBoot());
        changed();
    }

    @Override
    public void linkUp(PeerLink link) {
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
