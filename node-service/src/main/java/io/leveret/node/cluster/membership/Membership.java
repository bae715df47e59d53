package io.leveret.node.cluster.membership;

import io.leveret.model.NodeName;
import java.util.SortedMap;

/** Reports which nodes appear to be alive. Only a hint: the Raft metadata is authoritative. Thread-safe. */
public interface Membership {
    /** Returns all nodes that are currently reachable, including this one. */
    SortedMap<NodeName, Member> members();

    /** Adds a listener for all future membership changes. */
    void addListener(MembershipListener listener);
}
