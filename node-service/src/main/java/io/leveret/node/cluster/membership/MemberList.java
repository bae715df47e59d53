package io.leveret.node.cluster.membership;

import io.leveret.model.NodeName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the current members, and notifies listeners of changes. Thread-safe. */
final class MemberList {
    private static final Logger LOG = LoggerFactory.getLogger(MemberList.class);

    private final int tickSeconds;
    private final List<MembershipListener> listeners = new CopyOnWriteArrayList<>();
    private final AtomicReference<SortedMap<NodeName, Member>> members =
            new AtomicReference<>(Collections.emptySortedMap());

    /** @param tickSeconds this node's net_ticktime, which should be the same on all nodes */
    MemberList(int tickSeconds) {
        this.tickSeconds = tickSeconds;
    }

    SortedMap<NodeName, Member> members() {
        return Objects.requireNonNull(members.get());
    }

    void addListener(MembershipListener listener) {
        listeners.add(listener);
    }

    /** Empties the list without notifying listeners, because the members' state is merely unknown. */
    synchronized void clear() {
        members.set(Collections.emptySortedMap());
    }

    /** Refreshes the list and reports the changes. Synchronised so that an older list never replaces a newer one. */
    synchronized void refresh(Supplier<SortedMap<NodeName, Member>> supplier) {
        SortedMap<NodeName, Member> current = supplier.get();
        SortedMap<NodeName, Member> previous = Objects.requireNonNull(members.getAndSet(current));
        List<Member> removed = new ArrayList<>(previous.values());
        removed.removeAll(current.values());
        List<Member> added = new ArrayList<>(current.values());
        added.removeAll(previous.values());
        for (Member member : removed) {
            LOG.warn("membership: node {} is unreachable", member.node());
            listeners.forEach(listener -> listener.onMemberRemoved(member));
        }
        for (Member member : added) {
            LOG.info("membership: node {} is reachable", member.node());
            if (member.tickSeconds() != tickSeconds) {
                LOG.warn(
                        "net_ticktime mismatch: node {} has {}, this node has {}. Set the same value on all nodes",
                        member.node(),
                        member.tickSeconds(),
                        tickSeconds);
            }
            listeners.forEach(listener -> listener.onMemberAdded(member));
        }
    }
}
