package io.leveret.node.cluster.metadata;

import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;

/**
 * An entry of the metadata log that a node has applied. Raft takes two entries with one term and index for the same. They may
 * differ once a majority has included a disk that was set back, so the checksum counts, too.
 *
 * @param generation of the Raft group
 */
public record AppliedEntry(int generation, long term, long index, int checksum) {

    /** How the metadata of a node compares with entries that another one has applied. The link carries the ordinals. */
    public enum Match {
        /** The node has not come so far, or is in another generation. */
        UNKNOWN,
        /** It has applied the same, as far as its log still tells. */
        SAME,
        /** It has applied something else in their place. */
        CONTRADICTS
    }

    public static AppliedEntry read(RecordReader in) {
        return new AppliedEntry(in.getInt(), in.getVarint(), in.getVarint(), in.getFixedInt());
    }

    public void write(RecordWriter out) {
        out.putVarint(generation);
        out.putVarint(term);
        out.putVarint(index);
        out.putFixedInt(checksum);
    }
}
