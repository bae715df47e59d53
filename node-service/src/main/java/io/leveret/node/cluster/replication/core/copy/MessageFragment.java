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
    static final int MAX_BYTES = 2 << 20;

    /** The part from an offset on. It has no origin, because node numbers mean nothing in another cluster. */
    static MessageFragment of(MessageCopy message, int offset) {
        byte[] body = message.message().body();
        byte[] slice = body.length <= MAX_BYTES
                ? body
                : Arrays.copyOfRange(body, offset, Math.min(body.length, offset + MAX_BYTES));
        return new MessageFragment(message.withBody(slice), offset, body.length);
    }

    int endOffset() {
        return offset + copy.message().body().length;
    }

    boolean isLast() {
        return endOffset() == bodyBytes;
    }
}
