package io.leveret.node.crosscluster;

import io.leveret.node.broker.definitions.ChangeCodec;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The changes between two snapshots of a vhost's definitions, which are sorted lists. Pure.
 *
 * @param digest of the later snapshot
 */
record SnapshotPatch(long digest, List<Step> steps) {
    /** Keeps so many definitions of the earlier snapshot, drops the next ones, and then adds these encoded ones. */
    record Step(int kept, int dropped, List<ByteBuffer> added) {}

    static SnapshotPatch between(DefinitionsSnapshot earlier, DefinitionsSnapshot later) {
        List<ByteBuffer> before = split(earlier);
        Map<ByteBuffer, Integer> places = new HashMap<>();
        for (int at = 0; at < before.size(); at++) {
            places.put(before.get(at), at);
        }
        List<Step> steps = new ArrayList<>();
        List<ByteBuffer> added = new ArrayList<>();
        int kept = 0;
        int next = 0;
        for (ByteBuffer each : split(later)) {
            int place = places.getOrDefault(each, -1);
            if (place < next) {
                added.add(each);
                continue;
            } else if (place > next || !added.isEmpty()) {
                steps.add(new Step(kept, place - next, List.copyOf(added)));
                added.clear();
                kept = 0;
            }
            kept++;
            next = place + 1;
        }
        steps.add(new Step(kept, before.size() - next, added));
        return new SnapshotPatch(later.digest(), steps);
    }

    DefinitionsSnapshot applyTo(DefinitionsSnapshot earlier) throws LinkException {
        List<ByteBuffer> before = split(earlier);
        List<ByteBuffer> after = new ArrayList<>();
        long next = 0;
        for (Step each : steps) {
            if (next + each.kept <= before.size()) {
                after.addAll(before.subList((int) next, (int) next + each.kept));
            }
            after.addAll(each.added);
            next += (long) each.kept + each.dropped;
        }
        RecordWriter out = new RecordWriter();
        out.putList(after, (to, each) -> to.putBuffer(each.duplicate()));
        DefinitionsSnapshot later = DefinitionsSnapshot.of(out.toByteArray());
        if (later.digest() != digest) {
            throw new LinkException("the changes of definitions do not fit those here; resynchronising");
        }
        return later;
    }

    /** It cuts the bytes, because another release might encode a definition differently. */
    private static List<ByteBuffer> split(DefinitionsSnapshot snapshot) {
        byte[] bytes = snapshot.bytes();
        return new RecordReader(bytes).getList(in -> {
            int start = bytes.length - (int) in.remaining();
            ChangeCodec.read(in);
            return ByteBuffer.wrap(bytes, start, bytes.length - (int) in.remaining() - start);
        });
    }

    void write(RecordWriter out) {
        out.putFixedLong(digest);
        out.putList(steps, (to, step) -> {
            to.putVar(step.kept);
            to.putVar(step.dropped);
            to.putList(step.added, (list, each) -> {
                list.putVar(each.remaining());
                list.putBuffer(each.duplicate());
            });
        });
    }

    /** @throws CodecException when the bytes are no patch */
    static SnapshotPatch read(RecordReader in) {
        return new SnapshotPatch(
                in.getFixedLong(),
                in.getList(step -> new Step(
                        step.getInt(), step.getInt(), step.getList(each -> ByteBuffer.wrap(each.getBytes())))));
    }
}
