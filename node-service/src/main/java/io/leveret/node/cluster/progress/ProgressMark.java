package io.leveret.node.cluster.progress;

import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;

/**
 * How far a data folder has come. A mark is on the disk before a peer sees it, so a folder with a lower mark than a peer
 * remembers was set back, or another folder has served since.
 *
 * @param count rises within a boot, whenever a peer asks after the journal or the metadata has changed
 */
public record ProgressMark(long boot, long count) implements Comparable<ProgressMark> {
    /** Below all others. */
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
