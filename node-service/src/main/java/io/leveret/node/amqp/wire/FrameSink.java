package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;

/** Receives the decoded frames of a {@link FrameDecoder}, in order. Buffers are valid during the call only. */
public interface FrameSink {
    void onMethod(int channel, Method method);

    /**
     * A content header.
     *
     * @param bodySize the length of the body in bytes; negative for 2^63 and above
     * @param properties the flags and the property list, in the form of {@link
     *     io.leveret.node.broker.message.Message#header}
     */
    void onHeader(int channel, int classId, long bodySize, byte[] properties);

    void onBody(int channel, ByteBuf in, int start, int length);

    /** A heartbeat has arrived. It has no content. */
    default void onHeartbeat() {}
}
