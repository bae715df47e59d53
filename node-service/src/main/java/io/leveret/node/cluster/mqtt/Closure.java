package io.leveret.node.cluster.mqtt;

import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.mqtt.ClientSession;
import io.leveret.node.broker.mqtt.SessionRecord;
import io.leveret.node.broker.mqtt.Will;
import org.jspecify.annotations.Nullable;

/** How a connection has ended, which decides the fate of its will. Deterministic. */
record Closure(ClientSession.CloseReason reason, long willDelayMillis) {
    static final Closure NORMAL = new Closure(ClientSession.CloseReason.NORMAL, 0);

    /** Returns the closure of a connection whose epoch has ended. */
    static Closure ofLostNode(SessionRecord record) {
        Will will = record.will();
        return new Closure(ClientSession.CloseReason.NODE_UNAVAILABLE, will == null ? 0 : will.delayMillis());
    }

    /** Returns the record that replaces that of the connection, or null if there is no will to publish. */
    @Nullable
    SessionRecord applyTo(SessionRecord record, long nowMillis, long graceMillis) {
        if (record.will() == null || reason == ClientSession.CloseReason.NORMAL) {
            return null;
        } else if (reason == ClientSession.CloseReason.NODE_UNAVAILABLE) {
            return record.with(SessionRecord.State.ORPHANED, nowMillis + Math.max(graceMillis, willDelayMillis));
        }
        return record.with(
                willDelayMillis == 0 ? SessionRecord.State.DUE : SessionRecord.State.DISCONNECTED,
                nowMillis + willDelayMillis);
    }

    void write(RecordWriter out) {
        out.putByte(reason.ordinal());
        out.putVarint(willDelayMillis);
    }

    static Closure read(RecordReader in) {
        return new Closure(in.getEnum(ClientSession.CloseReason.values()), in.getVarint());
    }
}
