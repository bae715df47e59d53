package io.leveret.node.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reclaims one file: the oldest log file, or a sparse segment. The background thread runs these phases:
 *
 * <pre>
 * ASKING   query the stream owners, a few at a time; copy the live records; write checkpoints to the manifest
 * SYNCING  wait until the log is durable up to the latest checkpoint; fsync the copies; commit the manifest
 * MOVING   send the new positions to the owners; wait for each owner
 * FENCE    wait for reads that were requested earlier; then the file can be reused
 * </pre>
 *
 * <p>A crash before the manifest commit discards the copies and changes nothing. After the commit, the copies replace
 * the originals. At most {@link #MAX_OUTSTANDING_REQUESTS} requests to owners are in flight, and only the positions of
 * one file's records are held in memory.
 */
final class ReclaimJob {
    enum Phase {
        ASKING,
        SYNCING,
        MOVING,
        FENCE
    }

    private static final int MAX_OUTSTANDING_REQUESTS = 32;
    private static final int SLICE_BYTES = 1 << 20;
    /** Maximum number of moved records per notification. Applying this many takes an event loop about 0.4 ms. */
    private static final int MAX_MOVES_PER_BATCH = 1 << 13;

    private record OwnerResponse(
            long stream,
            Supplier<long[]> livePositions,
            @Nullable CheckpointWriter checkpoint,
            long checkpointEnd) {}

    /** The operations of the background thread that the job depends on. */
    interface Context {
        long endOfLog();

        long durable();

        Map<Long, Long> drops();

        void wakeUp();

        void drop(long stream);
    }

    final @Nullable WalFile walFile;
    final @Nullable Segment segment;
    private final long from;
    private final long until;
    private final LogFile source;
    private final long[] streams;
    private final long stamp;
    private final ReclaimHandler handler;
    private final Context context;
    private final SegmentStore segments;
    private final Manifest manifest;
    private final FileWindow window;
    private final ConcurrentLinkedQueue<OwnerResponse> responses = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Long> ackedStreams = new ConcurrentLinkedQueue<>();
    private final Set<Long> outstanding = new HashSet<>();
    /** For each stream, the log position up to which the checkpoint written by this job covers its records. */
    private final Map<Long, Long> checkpointEnds = new HashMap<>();

    private final Set<Long> droppedDuringJob = new HashSet<>();
    private final List<MovedRecords> moves = new ArrayList<>();
    private Phase phase = Phase.ASKING;
    private int nextStreamIndex;
    private int nextMoveIndex;
    private long maxCheckpointEnd;
    private long copiedBytes;
    private @Nullable OwnerResponse currentResponse;
    /** The live positions of the stream whose records are being copied, ascending. */
    private long[] livePositions = {};

    private int copiedCount;

    private ReclaimJob(
            @Nullable WalFile walFile,
            @Nullable Segment segment,
            long from,
            long until,
            LogFile source,
            long[] streams,
            ReclaimHandler handler,
            Context context,
            SegmentStore segments,
            Manifest manifest,
            FileWindow window) {
        this.walFile = walFile;
        this.segment = segment;
        this.from = from;
        this.until = until;
        this.source = source;
        this.streams = streams;
        this.handler = handler;
        this.context = context;
        this.segments = segments;
        this.manifest = manifest;
        this.window = window;
        this.stamp = context.endOfLog();
        window.reset();
        segments.startCopying(stamp);
    }

    static ReclaimJob of(
            WalFile file,
            ReclaimHandler handler,
            Context context,
            SegmentStore segments,
            Manifest manifest,
            FileWindow window) {
        long[] streams = Arrays.stream(file.streams.streams())
                .filter(stream ->
                        file.streams.lastPosition(stream) > context.drops().getOrDefault(stream, 0L))
                .toArray();
        return new ReclaimJob(
                file, null, file.start(), file.end, file.file, streams, handler, context, segments, manifest, window);
    }

    static ReclaimJob of(
            Segment segment,
            ReclaimHandler handler,
            Context context,
            SegmentStore segments,
            Manifest manifest,
            FileWindow window) {
        long[] streams = Arrays.stream(segment.streams())
                .filter(stream -> {
                    Checkpoint checkpoint = manifest.checkpoint(stream);
                    return checkpoint != null
                            && checkpoint.coveredEnd() > context.drops().getOrDefault(stream, 0L);
                })
                .toArray();
        return new ReclaimJob(
                null,
                segment,
                Positions.inSegment(segment.number, LogFileHeader.BYTES),
                Positions.inSegment(segment.number, segment.data.end()),
                segment.data.file(),
                streams,
                handler,
                context,
                segments,
                manifest,
                window);
    }

    /** Creates a job that only rewrites lost checkpoints, and reclaims no file. */
    static ReclaimJob ofCheckpoints(
            LogFile anyFile,
            ReclaimHandler handler,
            Context context,
            SegmentStore segments,
            Manifest manifest,
            FileWindow window) {
        long[] outdatedStreams =
                manifest.lostCheckpoints().stream().mapToLong(Long::longValue).toArray();
        return new ReclaimJob(null, null, 0, 0, anyFile, outdatedStreams, handler, context, segments, manifest, window);
    }

    Phase phase() {
        return phase;
    }

    /** Whether the manifest is not yet committed, so that a restart would discard the job's changes. */
    boolean isBeforeCommit() {
        return phase == Phase.ASKING || phase == Phase.SYNCING;
    }

    long copiedBytes() {
        return copiedBytes;
    }

    /** Called when a stream is dropped, so that the job stops waiting for its owner. */
    void onStreamDropped(long stream) {
        outstanding.remove(stream);
    }

    // ---- phase ASKING: copy the live records

    /** Queries stream owners and copies a batch of live records. Returns the bytes copied, or -1 while waiting. */
    long queryAndCopy() throws IOException, FsyncFailedException {
        while (nextStreamIndex < streams.length && outstanding.size() < MAX_OUTSTANDING_REQUESTS) {
            long stream = streams[nextStreamIndex++];
            if (isRenewal() || !context.drops().containsKey(stream) || isAlive(stream)) {
                outstanding.add(stream);
                handler.onReclaimRequest(new OwnerRequest(stream));
            }
        }
        if (currentResponse == null) {
            startNextCopy();
        }
        OwnerResponse response = currentResponse;
        if (response == null) {
            if (outstanding.isEmpty() && nextStreamIndex == streams.length && responses.isEmpty()) {
                phase = Phase.SYNCING;
                return 0;
            }
            return -1;
        }
        return copy(response);
    }

    /** Whether this job only replaces lost checkpoints. Streams that turn out to have no owner are dropped. */
    private boolean isRenewal() {
        return walFile == null && segment == null;
    }

    private boolean isAlive(long stream) {
        long droppedAt = context.drops().getOrDefault(stream, 0L);
        WalFile file = walFile;
        if (file != null) {
            return file.streams.lastPosition(stream) > droppedAt;
        }
        Checkpoint checkpoint = manifest.checkpoint(stream);
        return checkpoint != null && checkpoint.coveredEnd() > droppedAt;
    }

    private void startNextCopy() {
        OwnerResponse response = responses.poll();
        if (response == null) {
            return;
        }
        outstanding.remove(response.stream);
        boolean isDropped = response.checkpointEnd <= context.drops().getOrDefault(response.stream, 0L);
        if (response.checkpoint == null || isDropped) {
            return;
        }
        livePositions = response.livePositions.get();
        Arrays.sort(livePositions);
        currentResponse = response;
        copiedCount = 0;
    }

    private long copy(OwnerResponse response) throws IOException, FsyncFailedException {
        long bytes = 0;
        while (copiedCount < livePositions.length && bytes < SLICE_BYTES) {
            long position = livePositions[copiedCount];
            if (position < from || position >= until) {
                throw new IllegalArgumentException("stream " + response.stream + " gave position " + position
                        + ", which is not in the requested range");
            }
            ByteBuffer payload = window.readRecord(source, position);
            long newPosition = Journal.NO_POSITION;
            if (payload != null && window.stream() == response.stream) {
                bytes += window.size();
                newPosition = segments.copy(response.stream, window.type(), window.metaBytes(), payload);
            }
            if (copiedCount % MAX_MOVES_PER_BATCH == 0) {
                moves.add(new MovedRecords(response.stream));
            }
            moves.get(moves.size() - 1).add(position, newPosition);
            copiedCount++;
        }
        copiedBytes += bytes;
        if (copiedCount == livePositions.length) {
            finishCopy(response);
        }
        return bytes;
    }

    private void finishCopy(OwnerResponse response) throws IOException, FsyncFailedException {
        Checkpoint previous = manifest.checkpoint(response.stream);
        long droppedAt = context.drops().getOrDefault(response.stream, 0L);
        boolean isFirst = previous == null || previous.coveredEnd() <= droppedAt;
        // If the stream's checkpoint was lost, records copied by earlier jobs may still be live, so set no minimum.
        long initialStamp = manifest.lostCheckpoints().contains(response.stream) ? Journal.NO_POSITION : stamp;
        long minStamp = previous == null || isFirst ? initialStamp : previous.minStamp();
        CheckpointWriter checkpoint = response.checkpoint;
        if (checkpoint != null) {
            manifest.addCheckpoint(response.stream, response.checkpointEnd, minStamp, checkpoint);
            checkpointEnds.put(response.stream, response.checkpointEnd);
        }
        maxCheckpointEnd = Math.max(maxCheckpointEnd, response.checkpointEnd);
        currentResponse = null;
        livePositions = new long[0];
    }

    // ---- phase SYNCING: make the copies durable

    /** Whether the log is durable up to all the checkpoints and drops that the manifest will refer to. */
    boolean isLogDurable() {
        long required = maxCheckpointEnd;
        for (long position : context.drops().values()) {
            required = Math.max(required, position + 1);
        }
        return context.durable() >= required;
    }

    void addDrops() throws IOException, FsyncFailedException {
        for (Map.Entry<Long, Long> drop : context.drops().entrySet()) {
            long stream = drop.getKey();
            long position = drop.getValue();
            if (manifest.dropPosition(stream) != position) {
                manifest.addDrop(stream, position);
            }
            if (checkpointEnds.getOrDefault(stream, Long.MAX_VALUE) <= position) {
                droppedDuringJob.add(stream);
            }
        }
    }

    void onCommitted() {
        segments.onCommitted();
        if (isRenewal()) {
            manifest.onCheckpointsRenewed();
        }
        segments.drop(droppedDuringJob);
        phase = Phase.MOVING;
    }

    // ---- phase MOVING: switch to the new positions

    /** Sends the copied records' new positions to the stream owners. Returns true once all have acknowledged. */
    boolean notifyOwners() {
        for (Long stream = ackedStreams.poll(); stream != null; stream = ackedStreams.poll()) {
            outstanding.remove(stream);
        }
        // Send a stream's owner the next batch of positions only after it has acknowledged the previous batch.
        while (nextMoveIndex < moves.size()
                && outstanding.size() < MAX_OUTSTANDING_REQUESTS
                && !outstanding.contains(moves.get(nextMoveIndex).stream)) {
            MovedRecords next = moves.get(nextMoveIndex++);
            if (hasCheckpointAfterDrop(next.stream)) {
                outstanding.add(next.stream);
                AtomicBoolean isDone = new AtomicBoolean();
                next.sendTo(handler, () -> {
                    if (isDone.compareAndSet(false, true)) {
                        ackedStreams.add(next.stream);
                        context.wakeUp();
                    }
                });
            }
        }
        return nextMoveIndex == moves.size() && outstanding.isEmpty();
    }

    private boolean hasCheckpointAfterDrop(long stream) {
        Checkpoint checkpoint = manifest.checkpoint(stream);
        return checkpoint != null && checkpoint.coveredEnd() > context.drops().getOrDefault(stream, 0L);
    }

    void transitionTo(Phase next) {
        phase = next;
    }

    private final class OwnerRequest implements ReclaimRequest {
        private final long stream;
        private final AtomicBoolean hasResponded = new AtomicBoolean();

        OwnerRequest(long stream) {
            this.stream = stream;
        }

        @Override
        public long stream() {
            return stream;
        }

        @Override
        public long from() {
            return from;
        }

        @Override
        public long until() {
            return until;
        }

        @Override
        public void respond(Supplier<long[]> livePositions, CheckpointWriter checkpoint) {
            submitResponse(new OwnerResponse(stream, livePositions, checkpoint, context.endOfLog()));
        }

        @Override
        public void dropStream() {
            // Append the drop record synchronously, as any later record with this stream id starts a new stream.
            context.drop(stream);
            submitResponse(new OwnerResponse(stream, () -> new long[0], null, context.endOfLog()));
        }

        private void submitResponse(OwnerResponse response) {
            if (!hasResponded.compareAndSet(false, true)) {
                throw new IllegalStateException("stream " + stream + " already responded");
            }
            responses.add(response);
            context.wakeUp();
        }
    }
}
