package io.leveret.node.cluster.membership;

/** Listener for processes that join and leave. Called in order on a single thread, and must not block. */
public interface MembershipListener {
    /** Called when a process becomes visible. If the same node was seen before, this is a different process. */
    void onMemberAdded(Member member);

    /** Called when a process disappears, because its connections closed or it was silent for net_ticktime. */
    void onMemberRemoved(Member member);
}
