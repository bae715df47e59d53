package io.leveret.node.server.lifecycle;

import io.leveret.node.cluster.metadata.MajorityReport;
import org.jspecify.annotations.Nullable;

/**
 * The reason for an automatic broker restart.
 *
 * @param survivor the force-booted node to rejoin, or null if the data directory needs no preparation for a rejoin
 * @param isOutvoted whether this node's metadata contradicts that of its cluster
 */
public record RestartReason(String description, @Nullable MajorityReport survivor, boolean isOutvoted) {

    /** Creates a reason for a plain restart, which leaves any recovery to the checks at the next start. */
    public static RestartReason of(String description) {
        return new RestartReason(description, null, false);
    }
}
