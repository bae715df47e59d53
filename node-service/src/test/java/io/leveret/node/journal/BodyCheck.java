package io.leveret.node.journal;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** Receives the bodies that were read, and compares each with the body that was written. */
final class BodyCheck implements ReadCallback {
    private final long stream;
    private final List<Long> ids;
    private final String context;
    int seen;
    boolean isFinished;

    BodyCheck(long stream, List<Long> ids, String context) {
        this.stream = stream;
        this.ids = ids;
        this.context = context;
    }

    @Override
    public void onRecord(int index, int type, ByteBuffer payload) {
        long id = payload.getLong();
        byte[] body = new byte[payload.getInt()];
        payload.get(body);
        if (id != ids.get(index)
                || payload.hasRemaining()
                || !Arrays.equals(body, StreamOwner.body(stream, id, body.length))) {
            throw new AssertionError(
                    context + ": stream " + stream + " has another record than " + ids.get(index) + ": " + id);
        }
        seen++;
    }

    @Override
    public void onCorrupt(int index, String why) {
        throw new AssertionError(context + ": stream " + stream + ", message " + ids.get(index) + ": " + why);
    }

    @Override
    public void onFinished() {
        isFinished = true;
    }
}
