package io.leveret.node.amqp.client;

/** Receives the body of one delivery, on the connection's reader thread. */
public interface BodySink {
    BodySink DISCARD = new BodySink() {
        @Override
        public void write(byte[] bytes, int offset, int length) {}

        @Override
        public void complete() {}
    };

    /** Appends a chunk of the body. {@code bytes} is valid only during the call. */
    void write(byte[] bytes, int offset, int length);

    void complete();
}
