package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.cluster.replication.core.MessageCopy;
import java.util.Arrays;

/** All or part of a message in transit to a passive cluster. {@code bodyBytes} is the length of the whole body. */
public record MessageFragment(MessageCopy copy, int offset, int bodyBytes) {
    static final int MAX_BYTES = 2 << 20;

    /** Returns the fragment at an offset. It has no publish id, as node numbers are specific to a cluster. */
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
