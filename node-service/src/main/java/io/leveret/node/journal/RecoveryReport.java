package io.leveret.node.journal;

/**
 * The result of a recovery.
 *
 * @param hasUnattributedCorruption whether some unreadable records cannot be attributed to a stream. Every replica on
 *     this node is then treated as corrupt, even one with no records in the journal
 * @param records number of records replayed after checkpoints
 * @param storedRecords number of records for which only the index entry was read
 * @param truncatedBytes size of the torn tail that was truncated; none of its records had been confirmed
 */
public record RecoveryReport(
        boolean hasUnattributedCorruption, long records, long storedRecords, int corruptStreams, long truncatedBytes) {}
