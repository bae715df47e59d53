package io.leveret.node.cluster.mqtt;

import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.mqtt.SessionLifetime;

/**
 * The response to {@link MqttRequest.Open}.
 *
 * @param isAdmitted false if the session queue is full
 * @param hasEntries whether the previous session has state to restore
 * @param hasPendingWill whether the will of an earlier connection waits for the acceptance of this one
 */
record OpenResult(boolean isAdmitted, SessionLifetime.Previous previous, boolean hasEntries, boolean hasPendingWill) {
    static final OpenResult FULL = new OpenResult(false, SessionLifetime.Previous.NONE, false, false);

    void write(RecordWriter out) {
        out.putFlag(isAdmitted);
        // Release 1.3.0 neither reads nor writes the rest.
        out.putByte(previous.status().ordinal());
        out.putByte(previous.queues());
        out.putFlag(hasEntries);
        out.putFlag(hasPendingWill);
    }

    static OpenResult read(RecordReader in) {
        boolean isAdmitted = in.getFlag();
        if (in.remaining() == 0) {
            return new OpenResult(isAdmitted, SessionLifetime.Previous.NONE, false, false);
        }
        SessionLifetime.Previous previous =
                new SessionLifetime.Previous(in.getEnum(SessionLifetime.Status.values()), in.getByte());
        return new OpenResult(isAdmitted, previous, in.getFlag(), in.getFlag());
    }
}
