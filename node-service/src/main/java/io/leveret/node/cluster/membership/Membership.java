package io.leveret.node.cluster.membership;

import io.leveret.model.NodeName;
import java.util.SortedMap;

/** Reports which processes appear to be alive. Only a hint: the metadata is authoritative. Thread-safe. */
public interface Membership {
    /** Returns all currently visible processes, including this one. */
    SortedMap<NodeName, Member> members();

    /** Adds a listener for all future membership changes. */
    void addListener(MembershipListener listener);
}
