package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;

/** Receives the decoded frames of a {@link FrameDecoder}, in order. Buffers are valid during the call only. */
public interface FrameSink {
    void onMethod(int channel, Method method);

    /**
     * @param bodySize the length of the body in bytes; negative for 2^63 and above
     * @param properties the flags and the property list, in the format of {@code Message.header}
     */
    void onHeader(int channel, int classId, long bodySize, byte[] properties);

    void onBody(int channel, ByteBuf in, int start, int length);

    default void onHeartbeat() {}
}
