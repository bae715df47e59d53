package io.leveret.node.journal;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;

/**
 * A node's message storage: many streams of records in one log. A stream is identified by a number and belongs to one
 * queue replica. A record is a (stream, type, payload) tuple at a position. Positions increase in append order across
 * all streams.
 *
 * <pre>
 * owner ── append… commit ──► buffer ──► write-ahead log (one fsync per group) ──► durable listeners
 *                                              │ above its limit: the oldest file is reclaimed
 * owner ◄── reclaim(range) ── background ◄─────┘
 * owner ── respond(live positions, checkpoint) ──► segments, manifest ──► moved(from, to) ──► file reused
 * </pre>
 *
 * <p>Log files hold recent records. Before a log file is reclaimed, its live records are copied to segments. Each
 * stream has one owner, which appends, responds and drops from one thread at a time. {@link #recover} runs once, before
 * everything else. All other methods may be called from any thread and never block.
 */
public interface Journal extends AutoCloseable {
    /** The position of a message that is not on disk, or whose record is corrupt. */
    long NO_POSITION = 0;

    /** The highest record type available to stream owners. The lowest is 1. */
    int MAX_TYPE = 127;

    /** Maximum number of a record's leading payload bytes that can also be stored in a segment's index file. */
    int MAX_META_BYTES = 255;

    int MAX_PAYLOAD_BYTES = 512 << 20;

    /**
     * Replays all stored data to the visitor on the calling thread, and opens the journal for appends. For each stream,
     * the visitor receives its checkpoint, its stored records, and then the records after the checkpoint in append
     * order.
     */
    RecoveryReport recover(RecoveryVisitor visitor);

    /**
     * Sets the handler that identifies live records during compaction. Call once, before the first append. This is a
     * setter because the handler itself depends on the journal.
     */
    void setReclaimHandler(ReclaimHandler handler);

    /**
     * Copies a record into the write buffer and returns its position. The record becomes durable soon after
     * {@link #commit}, or within {@link JournalSettings#maxSyncDelayNanos()} without it. An append never fails for lack
     * of space; the caller checks {@link #isCongested}.
     *
     * @param metaBytes number of leading payload bytes to duplicate in the index, so that recovery need not read the
     *     rest; 0 for records that are never live, because their effect is in the checkpoint
     * @param head the first part of the payload, from its position to its limit, neither of which is modified
     * @param second the next part, may be empty
     * @param third the last part, may be empty
     */
    long append(long stream, int type, int metaBytes, ByteBuffer head, byte[] second, byte[] third);

    /** Like {@link #append(long, int, int, ByteBuffer, byte[], byte[])}, for a payload in a single buffer. */
    long append(long stream, int type, int metaBytes, ByteBuffer payload);

    /** Requests an immediate write and fsync of everything appended so far. Call it once per batch of appends. */
    void commit();

    /** Returns the position below which all records are fsynced. */
    long durablePosition();

    /**
     * Adds a listener that receives the new {@link #durablePosition} after each fsync, on the journal's writer thread.
     * It must not block. Add listeners before the first append.
     */
    void addDurableListener(LongConsumer listener);

    /** Whether the write backlog is too large. Publishers should be blocked while this is true. */
    boolean isCongested();

    /** Adds a listener that runs on a journal thread when {@link #isCongested} becomes false. It must not block. */
    void addCongestionClearedListener(Runnable listener);

    /**
     * Reads records, including unwritten ones. The callback runs on the reader thread: once per position in the given
     * order, then {@link ReadCallback#onFinished}. Ascending positions need the fewest disk reads.
     */
    void read(long stream, long[] positions, ReadCallback callback);

    /**
     * Replays one stream to the visitor as {@link #recover} does, to rebuild its owner's lost state. Until the stage
     * completes, the owner must not append to the stream or respond to {@link ReclaimHandler#onReclaimRequest}, and
     * must acknowledge {@link ReclaimHandler#onRecordsMoved} immediately, since the replay provides the new positions.
     *
     * @return a stage that fails if the visitor fails or the disk cannot be read
     */
    CompletionStage<Void> replayStream(long stream, RecoveryVisitor visitor);

    /**
     * Reports that a record is no longer live, so that sparse segments can be rewritten. Call it after appending the
     * record that settles the message. Positions for which {@link #isInSegment} is false are ignored.
     */
    void discard(long stream, long position);

    /**
     * Drops a stream. The journal ignores everything appended to it so far, including after a restart once the drop is
     * durable. Pending reads may still complete. Records appended later under the same number form a new stream.
     */
    void drop(long stream);

    /** Whether the position is in a segment (a file of compacted records) rather than in the write-ahead log. */
    static boolean isInSegment(long position) {
        return Positions.isInSegment(position);
    }

    JournalStatistics statistics();

    /** Writes and fsyncs everything that was appended, then stops the threads of the journal. */
    @Override
    void close();
}
