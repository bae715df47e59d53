package io.leveret.node.cluster.membership;

import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import io.leveret.model.NodeName;
import io.leveret.node.runtime.FaultHandler;
import java.io.Closeable;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Membership by Hazelcast. Hazelcast only maintains the list of members: it stores no data, runs no code and accepts no
 * clients. After a network split a member returns with another Hazelcast id. So each event triggers a comparison of the
 * whole list with the previous one, and a process is identified by its data directory and boot. Events arrive on one
 * thread of Hazelcast.
 */
public final class HazelcastMembership implements Membership, Closeable {
    /**
     * A start cannot be aborted, and may take longer than its broker waits when it closes. The next broker of the process then
     * waits for the port.
     */
    private static final Map<String, Semaphore> ADDRESSES = new ConcurrentHashMap<>();

    private final Semaphore address;
    private final HazelcastInstance hazelcast;
    private final MemberList list;
    private final FaultHandler faults;
    /** The membership was closed, or its end was reported. */
    private final AtomicBoolean hasEnded = new AtomicBoolean();

    private HazelcastMembership(
            MembershipSettings settings, HazelcastInstance hazelcast, Semaphore address, FaultHandler faults) {
        this.address = address;
        this.hazelcast = hazelcast;
        this.list = new MemberList(settings.self().tickSeconds());
        this.faults = faults;
    }

    /**
     * Binds the address and looks for other members for some seconds. Continues alone if it finds none.
     *
     * @param faults notified when Hazelcast shuts itself down, for example when it cannot join again after a split.
     *     Without membership the node does not know which nodes are alive, so it must stop
     */
    public static HazelcastMembership start(MembershipSettings settings, FaultHandler faults) {
        Semaphore address =
                ADDRESSES.computeIfAbsent(settings.self().node() + " " + settings.port(), any -> new Semaphore(1));
        address.acquireUninterruptibly();
        HazelcastInstance hazelcast = null;
        try {
            hazelcast = Hazelcast.newHazelcastInstance(HazelcastTuning.of(settings));
        } finally {
            if (hazelcast == null) {
                address.release();
            }
        }
        HazelcastMembership membership = new HazelcastMembership(settings, hazelcast, address, faults);
        hazelcast.getLifecycleService().addLifecycleListener(membership::lifecycleChanged);
        hazelcast.getCluster().addMembershipListener(membership.new Events());
        membership.compare();
        return membership;
    }

    /** The events of Hazelcast. The kind of change does not matter. */
    private final class Events implements com.hazelcast.cluster.MembershipListener {
        @Override
        public void memberAdded(MembershipEvent event) {
            compare();
        }

        @Override
        public void memberRemoved(MembershipEvent event) {
            compare();
        }
    }

    private void lifecycleChanged(LifecycleEvent event) {
        LifecycleState state = event.getState();
        boolean isEnd = state == LifecycleState.SHUTTING_DOWN || state == LifecycleState.SHUTDOWN;
        if (isEnd && hasEnded.compareAndSet(false, true)) {
            faults.fatal(
                    "membership ended, so this node does not know which nodes are alive",
                    new IllegalStateException("Hazelcast shut itself down"));
        }
    }

    private SortedMap<NodeName, Member> seen() {
        TreeMap<NodeName, Member> seen = new TreeMap<>();
        for (com.hazelcast.cluster.Member each : hazelcast.getCluster().getMembers()) {
            Member member = MemberAttributes.read(each.getAttributes());
            // Two processes of one node can be listed while the failure of the earlier one is not yet detected. The
            // later one counts.
            if (member != null) {
                seen.merge(member.node(), member, (a, b) -> a.boot() >= b.boot() ? a : b);
            }
        }
        return Collections.unmodifiableSortedMap(seen);
    }

    private void compare() {
        list.compare(this::seen);
    }

    @Override
    public SortedMap<NodeName, Member> members() {
        return list.members();
    }

    @Override
    public void addListener(MembershipListener listener) {
        list.addListener(listener);
    }

    /** Leaves at once, as after a kill, because there is nothing to hand over. */
    @Override
    public void close() {
        hasEnded.set(true);
        hazelcast.getLifecycleService().terminate();
        if (address.availablePermits() == 0) {
            address.release();
        }
    }
}
