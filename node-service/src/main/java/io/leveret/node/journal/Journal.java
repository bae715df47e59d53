package io.leveret.node.journal;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;

/**
 * The storage of a node: many streams of records in one log. A stream is a number, which belongs to one replica of a
 * queue. A record is (stream, type, payload) at a position. Positions grow in append order over all streams.
 *
 * <pre>
 * owner ── append… commit ──► buffer ──► write-ahead log (one fsync per group) ──► durable listeners
 *                                              │ above its limit: the oldest file is released
 * owner ◄── release(range) ── background ◄─────┘
 * owner ── answer(live positions, checkpoint) ──► segments, manifest ──► moved(from, to) ──► file reused
 * </pre>
 *
 * <p>Log files hold the young records. Before a log file is released, its records that are still live are copied to
 * segments. Each stream has one owner, which appends, answers and drops in one thread at a time. {@link #recover} runs
 * once, before everything else. All other methods may be called from any thread and never block it.
 */
public interface Journal extends AutoCloseable {
    /** No position. It stands for a message that is on no disk, or whose record is damaged. */
    long NO_POSITION = 0;

    /** Owners use the record types 1 to this. */
    int MAX_TYPE = 127;

    /** The maximum number of payload bytes that can be repeated in the index. */
    int MAX_META_BYTES = 255;

    /** The maximum size of a payload in bytes. */
    int MAX_PAYLOAD_BYTES = 512 << 20;

    /**
     * Passes everything that is stored to the visitor, in the calling thread, and opens the journal for appends. The
     * visitor sees for each stream: its checkpoint, its stored records, then the records after the checkpoint in append
     * order.
     */
    RecoveryReport recover(RecoveryVisitor visitor);

    /**
     * Sets the owner that answers when storage is released. Called once, before the first append. The owner is set here
     * because it needs the journal itself.
     */
    void setReclaimHandler(ReclaimHandler handler);

    /**
     * Copies a record into the current group and returns its position. The record becomes durable soon after
     * {@link #commit}, or within {@link JournalSettings#maxSyncDelayNanos()} without it. An append never fails for lack of
     * space; the caller checks {@link #isCongested}.
     *
     * @param metaBytes number of bytes at the beginning of the payload that are repeated in the index, so that recovery
     *     need not read the rest; 0 for records that are never live, because their effect is in the checkpoint
     * @param head the first part of the payload, from its position to its limit; both stay unchanged
     * @param second the next part, may be empty
     * @param third the last part, may be empty
     */
    long append(long stream, int type, int metaBytes, ByteBuffer head, byte[] second, byte[] third);

    /** {@link #append(long, int, int, ByteBuffer, byte[], byte[])} of a payload in one piece. */
    long append(long stream, int type, int metaBytes, ByteBuffer payload);

    /**
     * Writes and fsyncs everything that was appended so far, without waiting for more. Call it once per batch of
     * appends.
     */
    void commit();

    /** All records below this position are on disk, fsynced. */
    long durablePosition();

    /**
     * Adds a listener that receives the new {@link #durablePosition} after each fsync, on the journal's writing thread.
     * It must not block. Add listeners before the first append.
     */
    void addDurableListener(LongConsumer listener);

    /** Whether too much waits to be written. Publishers should be blocked while this is true. */
    boolean isCongested();

    /**
     * Adds a listener that runs on a thread of the journal when {@link #isCongested} turns false. It must not block.
     */
    void addCongestionClearedListener(Runnable listener);

    /**
     * Reads records, including those that are not written yet. The callback runs on the journal's reading thread: once
     * per position in the given order, then {@link ReadCallback#onFinished}. Ascending positions need the fewest reads of
     * the disk.
     */
    void read(long stream, long[] positions, ReadCallback callback);

    /**
     * Shows one stream to the visitor as {@link #recover} does, for an owner that has lost its state. Until the stage
     * completes, the owner appends nothing to this stream, does not answer {@link ReclaimHandler#onReclaimRequest}, and answers
     * {@link ReclaimHandler#onRecordsMoved} at once: it gets the new positions anyway.
     *
     * @return fails when the visitor fails or the disk cannot be read
     */
    CompletionStage<Void> replayStream(long stream, RecoveryVisitor visitor);

    /**
     * Reports that a record is no longer live. Call it after the record that settles the message was appended. Only
     * positions with {@link #isInSegment} need it, others are ignored. The journal rewrites segments with few live
     * records.
     */
    void discard(long stream, long position);

    /**
     * Drops a stream. The journal ignores everything that was appended to it so far, and does so after a restart once
     * the drop is durable. Pending reads may still be answered. Records appended later under this number form a new
     * stream.
     */
    void drop(long stream);

    /** Whether the position is in a segment, not in the log. */
    static boolean isInSegment(long position) {
        return Positions.isInSegment(position);
    }

    JournalStatistics statistics();

    /** Writes and fsyncs everything that was appended, then stops the threads of the journal. */
    @Override
    void close();
}
