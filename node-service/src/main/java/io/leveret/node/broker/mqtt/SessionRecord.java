package io.leveret.node.broker.mqtt;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a client id. See docs/internals/formats.md, "MQTT".
 *
 * @param dueAtMillis when the will of a disconnected client is published
 * @param session null if the session ends with its connection
 * @param displaced the pending will of an earlier connection, until the owner is accepted
 */
public record SessionRecord(
        Owner owner,
        State state,
        long dueAtMillis,
        @Nullable Will will,
        @Nullable StoredSession session,
        @Nullable SessionRecord displaced) {
    /** Written whenever it suffices, because release 1.3.0 can read it. */
    private static final int VERSION_WITHOUT_SESSION = 1;

    private static final int VERSION = 2;

    public SessionRecord(Owner owner, State state, long dueAtMillis, @Nullable Will will) {
        this(owner, state, dueAtMillis, will, null, null);
    }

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
        /** Any will waits for its delay. A client that resumes the session cancels it, and a clean start makes it due. */
        DISCONNECTED,
        /** The client has lost its node. Any accepted connection cancels the will. */
        ORPHANED,
        /** This message is a dead letter that may have been sent, so a new connection must wait for it. */
        DUE,
        /** The will is due, and is being copied to {@link SessionKeys#will}. */
        MOVING
    }

    public SessionRecord with(State newState, long newDueAtMillis) {
        return new SessionRecord(owner, newState, newDueAtMillis, will, session, displaced);
    }

    /** Returns the record of a disconnected client that has no will to publish. */
    public SessionRecord withoutWill() {
        return new SessionRecord(owner, State.DISCONNECTED, 0, null, session, null);
    }

    public SessionRecord withSession(@Nullable StoredSession newSession) {
        return new SessionRecord(owner, state, dueAtMillis, will, newSession, displaced);
    }

    public SessionRecord withDisplaced(@Nullable SessionRecord newDisplaced) {
        return new SessionRecord(owner, state, dueAtMillis, will, session, newDisplaced);
    }

    /** Whether only a cluster with the feature flag for stored sessions can read a message of the session queue. */
    public static boolean needsFeatureFlag(String key, byte[] body) {
        return !SessionKeys.isRecord(key) || (body.length > 0 && body[0] != VERSION_WITHOUT_SESSION);
    }

    public byte[] encode() {
        boolean needsVersion2 = session != null || displaced != null || state == State.MOVING;
        RecordWriter out = new RecordWriter();
        out.putByte(needsVersion2 ? VERSION : VERSION_WITHOUT_SESSION);
        writeConnection(out);
        if (needsVersion2) {
            out.putFlag(session != null);
            if (session != null) {
                session.write(out);
            }
            out.putFlag(displaced != null);
            if (displaced != null) {
                displaced.writeConnection(out);
            }
        }
        return out.toByteArray();
    }

    private void writeConnection(RecordWriter out) {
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
    }

    public static SessionRecord decode(byte[] bytes) {
        RecordReader in = new RecordReader(bytes);
        int version = in.getByte();
        if (version != VERSION && version != VERSION_WITHOUT_SESSION) {
            throw CodecException.unknown("MQTT session record version", version);
        }
        SessionRecord record = readConnection(in);
        if (version == VERSION) {
            record = record.withSession(in.getFlag() ? StoredSession.read(in) : null)
                    .withDisplaced(in.getFlag() ? readConnection(in) : null);
        }
        in.expectEnd();
        return record;
    }

    private static SessionRecord readConnection(RecordReader in) {
        return new SessionRecord(
                Owner.read(in), in.getEnum(State.values()), in.getVarint(), in.getFlag() ? readWill(in) : null);
    }

    private static Will readWill(RecordReader in) {
        Message message = new Message(in.getText(), in.getText(), in.getBytes(), in.getBytes(), in.getFlag());
        return new Will(message, in.getFlag(), in.getVarint());
    }
}
