package io.leveret.node.cluster.metadata;

/**
 * Describes the metadata on the disk of a node without a majority, so that those of several nodes can be compared.
 *
 * @param term the Raft term of the last entry that a force_boot would start with
 * @param index that entry's index, or -1 if the node has no metadata
 * @param voters the number of Raft voters as of that entry
 * @param canVote false if the node has no Raft log, or has abandoned it because it was stale
 */
public record MetadataSummary(int generation, long term, long index, int voters, boolean canVote) {
    public boolean hasMetadata() {
        return index >= 0;
    }
}
