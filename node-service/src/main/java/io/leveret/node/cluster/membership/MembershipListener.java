package io.leveret.node.cluster.membership;

/** Listener for nodes that join and leave. Called in order on a single thread, and must not block. */
public interface MembershipListener {
    /** Called when a node's process becomes reachable. A restarted node is reported as a new member. */
    void onMemberAdded(Member member);

    /** Called when a node becomes unreachable, because its connections closed or it was silent for net_ticktime. */
    void onMemberRemoved(Member member);
}
