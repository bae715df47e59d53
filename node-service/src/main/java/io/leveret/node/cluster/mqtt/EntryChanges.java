package io.leveret.node.cluster.mqtt;

import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Entries of a {@link SessionState} by their names, with null for a deletion. Not thread-safe, and must not change once
 * it is part of a request.
 */
final class EntryChanges {
    /** The size at which a request or a page is complete. Its last value may exceed it. */
    static final int MAX_BYTES = 256 << 10;
    /** Covers the name and the framing, and limits a request or a page to 4,096 entries. */
    static final int ENTRY_OVERHEAD_BYTES = 64;

    private final NavigableMap<String, byte @Nullable []> values = new TreeMap<>();
    private long bytes;

    void put(String name, byte @Nullable [] value) {
        bytes += values.containsKey(name) ? -lengthOf(values.get(name)) : ENTRY_OVERHEAD_BYTES;
        bytes += lengthOf(value);
        values.put(name, value);
    }

    private static int lengthOf(byte @Nullable [] value) {
        return value == null ? 0 : value.length;
    }

    NavigableMap<String, byte @Nullable []> values() {
        return values;
    }

    long bytes() {
        return bytes;
    }

    boolean isFull() {
        return bytes >= MAX_BYTES;
    }

    void write(RecordWriter out) {
        out.putList(values.entrySet(), (writer, entry) -> {
            byte[] value = entry.getValue();
            writer.putText(entry.getKey());
            writer.putFlag(value != null);
            if (value != null) {
                writer.putBytes(value);
            }
        });
    }

    static EntryChanges read(RecordReader in) {
        EntryChanges changes = new EntryChanges();
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            changes.put(in.getText(), in.getFlag() ? in.getBytes() : null);
        }
        return changes;
    }
}
