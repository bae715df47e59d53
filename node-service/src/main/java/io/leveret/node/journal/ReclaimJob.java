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
 * Releases one file: the oldest log file, or a sparse segment. The background thread runs the steps:
 *
 * <pre>
 * ASKING   ask the owner of each stream, a few at a time; copy the live records; write the checkpoint to the manifest
 * SYNCING  wait until the log is durable up to the latest checkpoint; fsync the copies; commit the manifest
 * MOVING   tell the owners the new positions; wait for each owner
 * FENCE    wait for the reads that were requested earlier; then the file can be reused
 * </pre>
 *
 * <p>After a crash before the manifest's commit the copies do not count, and everything is as before. After the commit
 * the copies replace the originals. Bounds: {@link #ASKED_MAX} owners at a time, and the positions of one file's
 * records.
 */
final class ReclaimJob {
    enum Phase {
        ASKING,
        SYNCING,
        MOVING,
        FENCE
    }

    private static final int ASKED_MAX = 32;
    private static final int SLICE_BYTES = 1 << 20;
    /** An owner hears of so many moved records at a time, which takes its event loop some 0.4 ms. */
    private static final int MOVED_MAX = 1 << 13;

    private record OwnerResponse(
            long stream, Supplier<long[]> live, @Nullable CheckpointWriter checkpoint, long through) {}

    private record MovedRecords(long stream, long[] from, long[] to) {}

    /** The parts of the background that the job uses. */
    interface Context {
        long endOfLog();

        long durable();

        Map<Long, Long> drops();

        void ring();

        void drop(long stream);
    }

    final @Nullable WalFile walFile;
    final @Nullable Segment segment;
    private final long from;
    private final long until;
    private final LogFile source;
    private final long[] streams;
    private final long stamp;
    private final ReclaimHandler owner;
    private final Context context;
    private final SegmentStore segments;
    private final Manifest manifest;
    private final FileWindow window;
    private final ConcurrentLinkedQueue<OwnerResponse> answers = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Long> settled = new ConcurrentLinkedQueue<>();
    private final Set<Long> outstanding = new HashSet<>();
    /** The positions up to which this job's checkpoints reach, by stream. */
    private final Map<Long, Long> checkpointed = new HashMap<>();

    private final Set<Long> droppedMeanwhile = new HashSet<>();
    private final List<MovedRecords> moves = new ArrayList<>();
    private Phase phase = Phase.ASKING;
    private int asked;
    private int told;
    private long throughMax;
    private long copiedBytes;
    private @Nullable OwnerResponse copying;
    /** The live positions of the stream whose records are being copied, ascending. */
    private long[] live = {};

    private long[] copies = {};
    private int copied;

    private ReclaimJob(
            @Nullable WalFile walFile,
            @Nullable Segment segment,
            long from,
            long until,
            LogFile source,
            long[] streams,
            ReclaimHandler owner,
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
        this.owner = owner;
        this.context = context;
        this.segments = segments;
        this.manifest = manifest;
        this.window = window;
        this.stamp = context.endOfLog();
        window.reset();
        segments.beginCopies(stamp);
    }

    /** The job for a complete log file. */
    static ReclaimJob of(
            WalFile file,
            ReclaimHandler owner,
            Context context,
            SegmentStore segments,
            Manifest manifest,
            FileWindow window) {
        long[] streams = Arrays.stream(file.streams.streams())
                .filter(each -> file.streams.last(each) > context.drops().getOrDefault(each, 0L))
                .toArray();
        return new ReclaimJob(
                file, null, file.start(), file.end, file.file, streams, owner, context, segments, manifest, window);
    }

    /** The job for a sparse segment. */
    static ReclaimJob of(
            Segment segment,
            ReclaimHandler owner,
            Context context,
            SegmentStore segments,
            Manifest manifest,
            FileWindow window) {
        long[] streams = Arrays.stream(segment.streams())
                .filter(each -> {
                    Checkpoint checkpoint = manifest.checkpoint(each);
                    return checkpoint != null
                            && checkpoint.through() > context.drops().getOrDefault(each, 0L);
                })
                .toArray();
        return new ReclaimJob(
                null,
                segment,
                Positions.inSegment(segment.number, LogFileHeader.BYTES),
                Positions.inSegment(segment.number, segment.data.end()),
                segment.data.file(),
                streams,
                owner,
                context,
                segments,
                manifest,
                window);
    }

    /** The job that renews the checkpoints of streams whose last ones are lost. It releases nothing. */
    static ReclaimJob ofCheckpoints(
            LogFile anyFile,
            ReclaimHandler owner,
            Context context,
            SegmentStore segments,
            Manifest manifest,
            FileWindow window) {
        long[] asked = manifest.outdated().stream().mapToLong(Long::longValue).toArray();
        return new ReclaimJob(null, null, 0, 0, anyFile, asked, owner, context, segments, manifest, window);
    }

    Phase phase() {
        return phase;
    }

    /** Whether a restart at this moment would find everything where it was before the job. */
    boolean isBeforeCommit() {
        return phase == Phase.ASKING || phase == Phase.SYNCING;
    }

    long copiedBytes() {
        return copiedBytes;
    }

    /** One of the streams was dropped, so no owner will answer for it. */
    void dropped(long stream) {
        outstanding.remove(stream);
    }

    // ---- ASKING

    /**
     * Asks owners and copies some records. Returns the number of bytes copied, or -1 when the job must wait for owners.
     */
    long ask() throws IOException, FsyncFailedException {
        while (asked < streams.length && outstanding.size() < ASKED_MAX) {
            long stream = streams[asked++];
            if (isRenewal() || !context.drops().containsKey(stream) || isAlive(stream)) {
                outstanding.add(stream);
                owner.release(new OwnerRequest(stream));
            }
        }
        if (copying == null) {
            begin();
        }
        OwnerResponse answer = copying;
        if (answer == null) {
            if (outstanding.isEmpty() && asked == streams.length && answers.isEmpty()) {
                phase = Phase.SYNCING;
                return 0;
            }
            return -1;
        }
        return copy(answer);
    }

    /** Whether this job only renews checkpoints. A stream without an owner is dropped by its answer. */
    private boolean isRenewal() {
        return walFile == null && segment == null;
    }

    private boolean isAlive(long stream) {
        long droppedAt = context.drops().getOrDefault(stream, 0L);
        WalFile file = walFile;
        if (file != null) {
            return file.streams.last(stream) > droppedAt;
        }
        Checkpoint checkpoint = manifest.checkpoint(stream);
        return checkpoint != null && checkpoint.through() > droppedAt;
    }

    private void begin() {
        OwnerResponse answer = answers.poll();
        if (answer == null) {
            return;
        }
        outstanding.remove(answer.stream);
        boolean isDropped = answer.through <= context.drops().getOrDefault(answer.stream, 0L);
        if (answer.checkpoint == null || isDropped) {
            return;
        }
        live = answer.live.get();
        Arrays.sort(live);
        copying = answer;
        copies = new long[live.length];
        copied = 0;
    }

    private long copy(OwnerResponse answer) throws IOException, FsyncFailedException {
        long bytes = 0;
        while (copied < live.length && bytes < SLICE_BYTES) {
            long position = live[copied];
            if (position < from || position >= until) {
                throw new IllegalArgumentException("stream " + answer.stream + " gave position " + position
                        + ", which is not in the requested range");
            }
            ByteBuffer payload = window.record(source, position);
            if (payload == null || window.stream() != answer.stream) {
                copies[copied] = Journal.NOWHERE;
            } else {
                bytes += window.size();
                copies[copied] = segments.copy(answer.stream, window.type(), window.metaBytes(), payload);
            }
            copied++;
        }
        copiedBytes += bytes;
        if (copied == live.length) {
            finish(answer);
        }
        return bytes;
    }

    private void finish(OwnerResponse answer) throws IOException, FsyncFailedException {
        Checkpoint before = manifest.checkpoint(answer.stream);
        long droppedAt = context.drops().getOrDefault(answer.stream, 0L);
        boolean isFirst = before == null || before.through() <= droppedAt;
        // A stream whose checkpoint was lost may have older copies than that.
        long first = manifest.outdated().contains(answer.stream) ? Journal.NOWHERE : stamp;
        long since = before == null || isFirst ? first : before.since();
        CheckpointWriter checkpoint = answer.checkpoint;
        if (checkpoint != null) {
            manifest.addCheckpoint(answer.stream, answer.through, since, checkpoint);
            checkpointed.put(answer.stream, answer.through);
        }
        throughMax = Math.max(throughMax, answer.through);
        for (int from = 0; from < copies.length; from += MOVED_MAX) {
            int to = Math.min(copies.length, from + MOVED_MAX);
            moves.add(new MovedRecords(
                    answer.stream, Arrays.copyOfRange(live, from, to), Arrays.copyOfRange(copies, from, to)));
        }
        copying = null;
        live = new long[0];
        copies = new long[0];
    }

    // ---- SYNCING

    /** Whether the log is durable as far as the manifest relies on it: for the checkpoints and the drops. */
    boolean isLogDurable() {
        long needed = throughMax;
        for (long position : context.drops().values()) {
            needed = Math.max(needed, position + 1);
        }
        return context.durable() >= needed;
    }

    /** Adds the drops to the manifest's batch. */
    void addDrops() throws IOException, FsyncFailedException {
        for (Map.Entry<Long, Long> drop : context.drops().entrySet()) {
            long stream = drop.getKey();
            long position = drop.getValue();
            if (manifest.dropped(stream) != position) {
                manifest.addDrop(stream, position);
            }
            if (checkpointed.getOrDefault(stream, Long.MAX_VALUE) <= position) {
                droppedMeanwhile.add(stream);
            }
        }
    }

    /** The manifest has committed. */
    void committed() {
        segments.committed();
        if (isRenewal()) {
            manifest.renewed();
        }
        segments.drop(droppedMeanwhile);
        phase = Phase.MOVING;
    }

    // ---- MOVING

    /** Tells the owners the new positions. Returns true when all owners use them. */
    boolean move() {
        for (Long stream = settled.poll(); stream != null; stream = settled.poll()) {
            outstanding.remove(stream);
        }
        // A stream gets its next part when it has answered the one before.
        while (told < moves.size() && outstanding.size() < ASKED_MAX && !outstanding.contains(moves.get(told).stream)) {
            MovedRecords next = moves.get(told++);
            if (isAliveAfter(next.stream)) {
                outstanding.add(next.stream);
                AtomicBoolean isDone = new AtomicBoolean();
                owner.moved(next.stream, next.from, next.to, () -> {
                    if (isDone.compareAndSet(false, true)) {
                        settled.add(next.stream);
                        context.ring();
                    }
                });
            }
        }
        return told == moves.size() && outstanding.isEmpty();
    }

    private boolean isAliveAfter(long stream) {
        Checkpoint checkpoint = manifest.checkpoint(stream);
        return checkpoint != null && checkpoint.through() > context.drops().getOrDefault(stream, 0L);
    }

    void enter(Phase next) {
        phase = next;
    }

    private final class OwnerRequest implements ReclaimRequest {
        private final long stream;
        private final AtomicBoolean isAnswered = new AtomicBoolean();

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
        public void answer(Supplier<long[]> livePositions, CheckpointWriter checkpoint) {
            give(new OwnerResponse(stream, livePositions, checkpoint, context.endOfLog()));
        }

        @Override
        public void forget() {
            // The drop is appended here and not on the background thread, because the owner's next record belongs to a
            // new stream.
            context.drop(stream);
            give(new OwnerResponse(stream, () -> new long[0], null, context.endOfLog()));
        }

        private void give(OwnerResponse answer) {
            if (!isAnswered.compareAndSet(false, true)) {
                throw new IllegalStateException("stream " + stream + " was already answered");
            }
            answers.add(answer);
            context.ring();
        }
    }
}
