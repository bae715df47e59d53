package io.leveret.node.cluster.mqtt;

import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.mqtt.ClientSession.CloseReason;
import io.leveret.node.broker.mqtt.SessionRecord;
import io.leveret.node.broker.mqtt.SessionRecord.State;
import io.leveret.node.broker.mqtt.StoredSession;
import io.leveret.node.broker.mqtt.Will;

/**
 * How a connection has ended, which decides the fate of its will and its session. Deterministic.
 *
 * @param expiryMillis the session expiry at the end, or {@link #UNKNOWN_EXPIRY}
 */
record Closure(CloseReason reason, long willDelayMillis, long expiryMillis) {
    /** The connection's node could not report the end, or had no feature flag for stored sessions. */
    static final long UNKNOWN_EXPIRY = -1;

    /** For a connection that its node does not know. Like that of a lost node, it may or may not have been accepted. */
    static final Closure UNKNOWN = new Closure(CloseReason.NODE_UNAVAILABLE, 0, UNKNOWN_EXPIRY);

    /** Returns the closure of a connection whose epoch has ended. */
    static Closure ofLostNode(SessionRecord record) {
        Will will = record.will();
        return new Closure(CloseReason.NODE_UNAVAILABLE, will == null ? 0 : will.delayMillis(), UNKNOWN_EXPIRY);
    }

    /** Returns the record that replaces that of the connection. */
    SessionRecord applyTo(SessionRecord record, long nowMillis, long graceMillis) {
        StoredSession session = record.session();
        if (session != null && reason != CloseReason.REFUSED) {
            session = (expiryMillis == UNKNOWN_EXPIRY ? session : session.withExpiry(expiryMillis))
                    .disconnectedAt(nowMillis);
        }
        SessionRecord pending = pendingWill(record, nowMillis, graceMillis);
        return new SessionRecord(record.owner(), pending.state(), pending.dueAtMillis(), pending.will(), session, null);
    }

    private SessionRecord pendingWill(SessionRecord record, long nowMillis, long graceMillis) {
        SessionRecord displaced = record.displaced();
        if (displaced != null && reason == CloseReason.REFUSED) {
            return displaced;
        } else if (displaced != null && expiryMillis == UNKNOWN_EXPIRY) {
            return displaced.with(State.ORPHANED, Math.max(displaced.dueAtMillis(), nowMillis + graceMillis));
        } else if (record.will() == null || reason == CloseReason.NORMAL || reason == CloseReason.REFUSED) {
            return record.withoutWill();
        } else if (reason == CloseReason.NODE_UNAVAILABLE) {
            return record.with(State.ORPHANED, nowMillis + Math.max(graceMillis, willDelayMillis));
        }
        return record.with(State.DISCONNECTED, willDelayMillis == 0 ? 0 : nowMillis + willDelayMillis);
    }

    /** Returns what a node of release 1.3.0 can read. */
    Closure withoutSession() {
        return new Closure(
                reason == CloseReason.REFUSED ? CloseReason.NORMAL : reason, willDelayMillis, UNKNOWN_EXPIRY);
    }

    void write(RecordWriter out) {
        out.putByte(reason.ordinal());
        out.putVarint(willDelayMillis);
        if (expiryMillis != UNKNOWN_EXPIRY) {
            out.putVarint(expiryMillis);
        }
    }

    /** Reads a closure that ends its request or response. */
    static Closure read(RecordReader in) {
        return new Closure(
                in.getEnum(CloseReason.values()), in.getVarint(), in.remaining() > 0 ? in.getVarint() : UNKNOWN_EXPIRY);
    }
}
