package io.leveret.node.broker.mqtt;

import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;

/**
 * What a {@link SessionRecord} says about a session that outlives its connections.
 *
 * @param user who has created the session, or last added a queue to it
 * @param expiryMillis how long the session outlives the connection that owns the client id
 * @param expiresAtMillis when the session ends unless that connection is accepted; 0 if it has had no earlier one
 * @param queues has bit n set if the session has used its queue for QoS n
 */
public record StoredSession(String user, long expiryMillis, long expiresAtMillis, int queues) {
    public static StoredSession create(String user, long expiryMillis) {
        return new StoredSession(user, expiryMillis, 0, 0);
    }

    public boolean isNew() {
        return expiresAtMillis == 0;
    }

    public boolean isExpired(long nowMillis) {
        return expiresAtMillis <= nowMillis;
    }

    public StoredSession withExpiry(long millis) {
        return new StoredSession(user, millis, expiresAtMillis, queues);
    }

    /** Returns the session after the end of an accepted connection. */
    public StoredSession disconnectedAt(long nowMillis) {
        return new StoredSession(user, expiryMillis, nowMillis + expiryMillis, queues);
    }

    public void write(RecordWriter out) {
        out.putText(user);
        out.putVarint(expiryMillis);
        out.putVarint(expiresAtMillis);
        out.putByte(queues);
    }

    public static StoredSession read(RecordReader in) {
        return new StoredSession(in.getText(), in.getVarint(), in.getVarint(), in.getByte());
    }
}
