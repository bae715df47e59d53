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

/** A diff between two snapshots of a vhost's definitions. {@code digest} is the newer one's. Deterministic. */
record SnapshotPatch(long digest, List<Step> steps) {
    /** An edit that keeps {@code keepCount} definitions, skips {@code dropCount}, and inserts {@code added}. */
    record Step(int keepCount, int dropCount, List<ByteBuffer> added) {}

    static SnapshotPatch between(DefinitionsSnapshot earlier, DefinitionsSnapshot later) {
        List<ByteBuffer> oldDefinitions = split(earlier);
        Map<ByteBuffer, Integer> indexByDefinition = new HashMap<>();
        for (int i = 0; i < oldDefinitions.size(); i++) {
            indexByDefinition.put(oldDefinitions.get(i), i);
        }
        List<Step> steps = new ArrayList<>();
        List<ByteBuffer> added = new ArrayList<>();
        int keepCount = 0;
        int nextIndex = 0;
        for (ByteBuffer definition : split(later)) {
            int index = indexByDefinition.getOrDefault(definition, -1);
            if (index < nextIndex) {
                added.add(definition);
                continue;
            } else if (index > nextIndex || !added.isEmpty()) {
                steps.add(new Step(keepCount, index - nextIndex, List.copyOf(added)));
                added.clear();
                keepCount = 0;
            }
            keepCount++;
            nextIndex = index + 1;
        }
        steps.add(new Step(keepCount, oldDefinitions.size() - nextIndex, added));
        return new SnapshotPatch(later.digest(), steps);
    }

    DefinitionsSnapshot applyTo(DefinitionsSnapshot earlier) throws LinkException {
        List<ByteBuffer> oldDefinitions = split(earlier);
        List<ByteBuffer> newDefinitions = new ArrayList<>();
        long nextIndex = 0;
        for (Step step : steps) {
            if (nextIndex + step.keepCount <= oldDefinitions.size()) {
                newDefinitions.addAll(oldDefinitions.subList((int) nextIndex, (int) nextIndex + step.keepCount));
            }
            newDefinitions.addAll(step.added);
            nextIndex += (long) step.keepCount + step.dropCount;
        }
        RecordWriter out = new RecordWriter();
        out.putList(newDefinitions, (writer, buffer) -> writer.putBuffer(buffer.duplicate()));
        DefinitionsSnapshot later = DefinitionsSnapshot.of(out.toByteArray());
        if (later.digest() != digest) {
            throw new LinkException("the changes of definitions do not fit those here; resynchronising");
        }
        return later;
    }

    /** Splits a snapshot into definitions without re-encoding, because encodings may differ between releases. */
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
        out.putList(steps, (writer, step) -> {
            writer.putVarint(step.keepCount);
            writer.putVarint(step.dropCount);
            writer.putList(step.added, (listWriter, buffer) -> {
                listWriter.putVarint(buffer.remaining());
                listWriter.putBuffer(buffer.duplicate());
            });
        });
    }

    /** @throws CodecException if the bytes are not a valid patch */
    static SnapshotPatch read(RecordReader in) {
        return new SnapshotPatch(
                in.getFixedLong(),
                in.getList(step -> new Step(
                        step.getInt(), step.getInt(), step.getList(reader -> ByteBuffer.wrap(reader.getBytes())))));
    }
}
