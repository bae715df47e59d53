package io.leveret.node.amqp.wire;

/** Constants for the frame types, the frame-end octet and the framing overhead. */
final class FrameType {
    static final int METHOD = 1;
    static final int HEADER = 2;
    static final int BODY = 3;
    static final int HEARTBEAT = 8;
    static final int END = 0xce;
    /** Size of the frame header: type, channel and payload size. */
    static final int HEADER_BYTES = 7;
    /** Size of the frame header plus the frame-end octet. */
    static final int OVERHEAD_BYTES = 8;

    private FrameType() {}
}
