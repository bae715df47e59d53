package io.leveret.node.cluster.progress;

import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;

/**
 * A high-water mark of a data directory's progress. A mark is on disk before any peer sees it. If a directory's mark is
 * lower than a peer has recorded, it was therefore rolled back, or another directory has served since.
 *
 * @param count incremented within a boot whenever a peer queries after the journal or the metadata has changed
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
