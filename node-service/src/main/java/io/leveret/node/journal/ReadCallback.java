package io.leveret.node.journal;

import java.nio.ByteBuffer;

/** Receives the records of one read, on the journal's reading thread. */
public interface ReadCallback {
    /**
     * One record.
     *
     * @param index the index of its position in the request
     * @param payload valid during the call only
     */
    void onRecord(int index, int type, ByteBuffer payload);

    /** The record at this position cannot be read: it is damaged, or it belongs to another stream. */
    void onCorrupt(int index, String reason);

    /** All positions have been answered. */
    void onFinished();
}
