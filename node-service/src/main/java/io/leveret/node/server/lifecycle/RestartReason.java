package io.leveret.node.server.lifecycle;

import io.leveret.node.cluster.metadata.MajorityReport;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a broker must close and start again, although nobody has asked for that.
 *
 * @param survivor the node that went on after a forced start, if the data folder must be prepared to return to it
 * @param isOutvoted whether the metadata of this node contradicts that of its cluster
 */
public record RestartReason(String description, @Nullable MajorityReport survivor, boolean isOutvoted) {

    /** The next start finds out what to do. */
    public static RestartReason of(String description) {
        return new RestartReason(description, null, false);
    }
}
