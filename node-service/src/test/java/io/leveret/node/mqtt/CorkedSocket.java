package io.leveret.node.mqtt;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;

/** A socket that can hold back what a client writes, so that its packets arrive together. Not thread-safe. */
final class CorkedSocket extends Socket {
    private final ByteArrayOutputStream held = new ByteArrayOutputStream();
    private boolean isCorked;

    interface Writes {
        void run() throws IOException;
    }

    CorkedSocket(int port) throws IOException {
        super(InetAddress.getLoopbackAddress(), port);
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        return isCorked ? held : super.getOutputStream();
    }

    void sendTogether(Writes writes) throws IOException {
        isCorked = true;
        writes.run();
        isCorked = false;
        held.writeTo(getOutputStream());
        held.reset();
    }
}
