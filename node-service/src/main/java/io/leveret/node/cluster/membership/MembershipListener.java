package io.leveret.node.cluster.membership;

/** Hears which processes come and go, in order, on one thread. It must not block. */
public interface MembershipListener {
    /** A process is seen. If a process of the same node was seen before, this is another one. */
    void onMemberAdded(Member member);

    /** A process is no longer seen, because its connections closed or it was silent for net_ticktime. */
    void onMemberRemoved(Member member);
}
