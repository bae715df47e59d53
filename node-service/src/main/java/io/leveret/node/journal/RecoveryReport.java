package io.leveret.node.journal;

/**
 * The result of a recovery.
 *
 * @param hasUnattributedCorruption nothing tells to which streams some unreadable records belonged, so every replica of this node
 *     counts as damaged, even one without records here
 * @param records records after checkpoints
 * @param storedRecords records of which only the index was read
 * @param corruptStreams streams that were reported as damaged
 * @param truncatedBytes bytes of a torn tail that were cut off; no record in it had been confirmed
 */
public record RecoveryReport(
        boolean hasUnattributedCorruption, long records, long storedRecords, int corruptStreams, long truncatedBytes) {}
