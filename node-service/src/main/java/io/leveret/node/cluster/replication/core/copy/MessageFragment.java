package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.cluster.replication.core.MessageCopy;
import java.util.Arrays;

/**
 * A message on its way to a passive cluster, or a part of a large one.
 *
 * @param copy with this part of the body
 * @param bodyBytes the length of the whole body
 */
public record MessageFragment(MessageCopy copy, int offset, int bodyBytes) {
    static final int BYTES_MAX = 2 << 20;

    /** The part from an offset on. It has no origin, because node numbers mean nothing in another cluster. */
    static MessageFragment of(MessageCopy whole, int offset) {
        byte[] body = whole.message().body();
        byte[] part = body.length <= BYTES_MAX
                ? body
                : Arrays.copyOfRange(body, offset, Math.min(body.length, offset + BYTES_MAX));
        return new MessageFragment(whole.withBody(part), offset, body.length);
    }

    int end() {
        return offset + copy.message().body().length;
    }

    boolean isLast() {
        return end() == bodyBytes;
    }
}
