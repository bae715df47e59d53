package io.leveret.node.amqp.client;

/** Takes the body of one delivery, on the thread that reads the connection. */
public interface BodySink {
    BodySink DISCARD = new BodySink() {
        @Override
        public void write(byte[] bytes, int offset, int length) {}

        @Override
        public void complete() {}
    };

    /** @param bytes valid until this returns */
    void write(byte[] bytes, int offset, int length);

    void complete();
}
