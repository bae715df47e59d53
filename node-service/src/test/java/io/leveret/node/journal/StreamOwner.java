package io.leveret.node.journal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A simple owner of streams. It publishes and settles numbered messages, and implements {@link ReclaimHandler} and
 * {@link RecoveryVisitor} as a queue does. Each body is derived from its stream and id, so that it can be checked.
 */
final class StreamOwner implements ReclaimHandler, RecoveryVisitor {
    static final int PUBLISHED = 1;
    static final int SETTLED = 2;
    private static final byte[] NOTHING = {};

    final Map<Long, TreeMap<Long, Long>> live = new TreeMap<>();
    /** By stream: ids that a checkpoint names as live, and whose record was not recovered yet. */
    final Map<Long, Set<Long>> wanted = new HashMap<>();

    final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();
    final Map<Long, String> corrupt = new HashMap<>();
    /** Streams whose last checkpoint is unreadable, so that any stored message may be live. */
    private final Set<Long> withoutCheckpoint = new HashSet<>();
    /** The stream whose state the owner has lost and waits for; 0 for none. */
    long forgotten;

    private final List<ReclaimRequest> postponed = new ArrayList<>();
    /** Settles of messages that recovery did not show before. */
    long strays;

    private final Map<Long, Map<Long, Integer>> sizes = new HashMap<>();
    Journal journal;

    StreamOwner(Journal journal) {
        this.journal = journal;
    }

    // ---- publishing and settling

    void work() {
        for (Runnable task = inbox.poll(); task != null; task = inbox.poll()) {
            task.run();
        }
    }

    long publish(long stream, long id, int bodyBytes) {
        ByteBuffer head = ByteBuffer.allocate(12).putLong(id).putInt(bodyBytes).flip();
        long position = journal.append(stream, PUBLISHED, 12, head, body(stream, id, bodyBytes), NOTHING);
        live.computeIfAbsent(stream, key -> new TreeMap<>()).put(id, position);
        note(stream, id, bodyBytes);
        return position;
    }

    long settle(long stream, long id) {
        long position = journal.append(
                stream, SETTLED, 0, ByteBuffer.allocate(8).putLong(id).flip());
        Long was = live.get(stream).remove(id);
        journal.discard(stream, was);
        return position;
    }

    /** Settles about half of the messages, and leaves some of the oldest. */
    void settleSome(long stream, Random random) {
        List<Long> ids =
                new ArrayList<>(live.getOrDefault(stream, new TreeMap<>()).keySet());
        for (Long id : ids) {
            if (id % 10 != 0 && random.nextInt(8) == 0) {
                settle(stream, id);
            }
        }
    }

    void drop(long stream) {
        journal.drop(stream);
        live.remove(stream);
    }

    private void note(long stream, long id, int bodyBytes) {
        sizes.computeIfAbsent(stream, key -> new HashMap<>()).put(id, bodyBytes);
    }

    static byte[] body(long stream, long id, int bytes) {
        byte[] body = new byte[bytes];
        new Random(stream * 31 + id).nextBytes(body);
        return body;
    }

    /** A hash of all live messages. It does not depend on their order. */
    long fingerprint() {
        long sum = 0;
        for (Map.Entry<Long, TreeMap<Long, Long>> stream : live.entrySet()) {
            for (Long id : stream.getValue().keySet()) {
                sum += fingerprint(stream.getKey(), id);
            }
        }
        return sum;
    }

    /** The share of one message in {@link #fingerprint()}. */
    long fingerprint(long stream, long id) {
        int bodyBytes = sizes.get(stream).get(id);
        long mixed = (stream * 0x9E3779B97F4A7C15L + id * 31 + bodyBytes) * 0xBF58476D1CE4E5B9L;
        return (mixed ^ mixed >>> 29) * 0x94D049BB133111EBL;
    }

    // ---- ReclaimHandler

    @Override
    public void onReclaimRequest(ReclaimRequest reclaimRequest) {
        inbox.add(() -> {
            if (reclaimRequest.stream() == forgotten) {
                postponed.add(reclaimRequest);
                return;
            }
            TreeMap<Long, Long> ids = live.get(reclaimRequest.stream());
            if (ids == null) {
                reclaimRequest.dropStream();
                return;
            }
            long[] inRange = ids.values().stream()
                    .mapToLong(Long::longValue)
                    .filter(reclaimRequest::covers)
                    .toArray();
            ByteBuffer state = ByteBuffer.allocate(ids.size() * 8);
            ids.keySet().forEach(state::putLong);
            reclaimRequest.respond(
                    () -> inRange, sink -> sink.accept(state.duplicate().flip()));
        });
    }

    @Override
    public void onRecordsMoved(long stream, long[] from, long[] to, Runnable done) {
        inbox.add(() -> {
            if (stream == forgotten) {
                done.run();
                return;
            }
            TreeMap<Long, Long> ids = live.getOrDefault(stream, new TreeMap<>());
            Map<Long, Long> target = new HashMap<>();
            for (int i = 0; i < from.length; i++) {
                target.put(from[i], to[i]);
            }
            ids.replaceAll((id, position) -> {
                Long moved = target.remove(position);
                return moved == null ? position : moved;
            });
            // The remaining messages were settled in the meantime, so their copies are not needed.
            target.values().forEach(each -> journal.discard(stream, each));
            done.run();
        });
    }

    /** Takes the state of a stream that another visitor has read back, and answers what has waited for it. */
    void takeBack(long stream, StreamOwner found) {
        live.put(stream, found.live.getOrDefault(stream, new TreeMap<>()));
        sizes.put(stream, found.sizes.getOrDefault(stream, new HashMap<>()));
        forgotten = 0;
        postponed.forEach(this::onReclaimRequest);
        postponed.clear();
    }

    // ---- RecoveryVisitor

    @Override
    public void onCheckpoint(long stream, CheckpointReader state) {
        Set<Long> ids = new HashSet<>();
        while (state.remaining() > 0) {
            ByteBuffer piece = state.next();
            while (piece.hasRemaining()) {
                ids.add(piece.getLong());
            }
        }
        live.put(stream, new TreeMap<>());
        wanted.put(stream, ids);
    }

    @Override
    public boolean onStoredRecord(long stream, long position, int type, ByteBuffer meta, int payloadBytes) {
        long id = meta.getLong();
        int bodyBytes = meta.getInt();
        if (payloadBytes != 12 + bodyBytes) {
            throw new AssertionError("index and record differ");
        }
        if (wanted.getOrDefault(stream, new HashSet<>()).remove(id)) {
            live.get(stream).put(id, position);
            note(stream, id, bodyBytes);
            return true;
        }
        if (withoutCheckpoint.contains(stream)) {
            live.computeIfAbsent(stream, key -> new TreeMap<>()).put(id, position);
            note(stream, id, bodyBytes);
            return true;
        }
        return false;
    }

    @Override
    public void onRecord(long stream, long position, int type, ByteBuffer payload) {
        TreeMap<Long, Long> ids = live.computeIfAbsent(stream, key -> new TreeMap<>());
        long id = payload.getLong();
        if (type == PUBLISHED) {
            ids.put(id, position);
            note(stream, id, payload.getInt());
        } else if (ids.remove(id) == null) {
            strays++;
        }
    }

    @Override
    public void onDropped(long stream) {
        live.remove(stream);
        wanted.remove(stream);
        corrupt.remove(stream);
        withoutCheckpoint.remove(stream);
    }

    @Override
    public void onCheckpointLost(long stream) {
        withoutCheckpoint.add(stream);
    }

    @Override
    public void onCorruption(long stream, String why) {
        corrupt.put(stream, why);
    }

    /** After a recovery: the number of messages that a checkpoint names and that have no record. */
    long missing() {
        return wanted.values().stream().mapToLong(Set::size).sum();
    }
}
