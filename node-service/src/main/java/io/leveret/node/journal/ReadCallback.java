package io.leveret.node.journal;

import java.nio.ByteBuffer;

/** Receives the records of one read, on the journal's reader thread. */
public interface ReadCallback {
    /** Called for each record read, with its index in the request. The payload is valid only during the call. */
    void onRecord(int index, int type, ByteBuffer payload);

    /** Called if the record at a position cannot be read, because it is corrupt or belongs to another stream. */
    void onCorrupt(int index, String reason);

    /** Called after all positions have been processed. */
    void onFinished();
}
