package io.leveret.node.broker.mqtt;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a client id. See docs/internals/formats.md, "MQTT".
 *
 * @param dueAtMillis when the will of a disconnected client is published
 */
public record SessionRecord(
        Owner owner,
        State state,
        long dueAtMillis,
        @Nullable Will will) {
    private static final int VERSION = 1;

    /** A connection, by its node's connection epoch and a number that is unique within it. */
    public record Owner(String epoch, long connection) {
        public void write(RecordWriter out) {
            out.putText(epoch);
            out.putVarint(connection);
        }

        public static Owner read(RecordReader in) {
            return new Owner(in.getText(), in.getVarint());
        }
    }

    /** The ordinals are persisted. */
    public enum State {
        CONNECTED,
        /** The will waits for its delay. A client that resumes the session cancels it, and a clean start makes it due. */
        DISCONNECTED,
        /** The client has lost its node. Any new connection cancels the will. */
        ORPHANED,
        /** The will may have been sent, so a new connection must wait for it. */
        DUE
    }

    public SessionRecord with(State newState, long newDueAtMillis) {
        return new SessionRecord(owner, newState, newDueAtMillis, will);
    }

    public byte[] encode() {
        RecordWriter out = new RecordWriter();
        out.putByte(VERSION);
        owner.write(out);
        out.putByte(state.ordinal());
        out.putVarint(dueAtMillis);
        out.putFlag(will != null);
        if (will != null) {
            Message message = will.message();
            out.putText(message.exchange());
            out.putText(message.routingKey());
            out.putBytes(message.header());
            out.putBytes(message.body());
            out.putFlag(message.isPersistent());
            out.putFlag(will.isRetained());
            out.putVarint(will.delayMillis());
        }
        return out.toByteArray();
    }

    public static SessionRecord decode(byte[] bytes) {
        RecordReader in = new RecordReader(bytes);
        in.expectVersion("MQTT session record version", VERSION);
        SessionRecord record = new SessionRecord(
                Owner.read(in), in.getEnum(State.values()), in.getVarint(), in.getFlag() ? readWill(in) : null);
        in.expectEnd();
        return record;
    }

    private static Will readWill(RecordReader in) {
        Message message = new Message(in.getText(), in.getText(), in.getBytes(), in.getBytes(), in.getFlag());
        return new Will(message, in.getFlag(), in.getVarint());
    }
}
