package io.leveret.node.cluster.metadata;

import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;

/**
 * Identifies a metadata log entry that a node has applied. Raft assumes that entries with the same term and index are
 * identical, but that can fail if a voter's disk was rolled back, so the checksum is compared too.
 *
 * @param generation the generation of the Raft group
 */
public record AppliedEntry(int generation, long term, long index, int checksum) {

    /** Result of comparing a node's metadata log with another node's. Sent by ordinal, so keep the order. */
    public enum Match {
        /** The node has not applied the entries yet, or belongs to a different generation of the Raft group. */
        UNKNOWN,
        /** The node applied the same entries, as far as its remaining log shows. */
        SAME,
        /** The node applied different entries at those positions. */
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
