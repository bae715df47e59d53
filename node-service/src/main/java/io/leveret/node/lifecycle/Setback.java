package io.leveret.node.lifecycle;

import io.leveret.node.cluster.metadata.Standing;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a broker must close and start again, although nobody has asked for that.
 *
 * @param survivor the node that went on after a forced start, if the data folder must be prepared to return to it
 * @param isOutvoted whether the metadata of this node contradicts that of its cluster
 */
public record Setback(String why, @Nullable Standing survivor, boolean isOutvoted) {

    /** The next start finds out what to do. */
    public static Setback of(String why) {
        return new Setback(why, null, false);
    }
}
