package io.leveret.node.cluster.progress;

import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;

/**
 * A version number for the contents of a data directory, used to detect rollbacks. It is written to disk before any
 * peer sees it. So if a peer has recorded a higher mark than the directory has, then the directory was rolled back, or
 * the node has run with another directory since. The Raft index would not do, because messages do not advance it.
 *
 * @param count incremented whenever a peer requests the mark and the journal or the metadata has changed
 */
public record ProgressMark(long boot, long count) implements Comparable<ProgressMark> {
    /** Lower than any other mark. */
    public static final ProgressMark NONE = new ProgressMark(0, 0);

    static ProgressMark read(RecordReader in) {
        return new ProgressMark(in.getVarint(), in.getVarint());
    }

    void write(RecordWriter out) {
        out.putVarint(boot);
        out.putVarint(count);
    }

    @Override
    public int compareTo(ProgressMark other) {
        return boot == other.boot ? Long.compare(count, other.count) : Long.compare(boot, other.boot);
    }
}
