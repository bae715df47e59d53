package io.leveret.testing;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/** A raw STOMP client for tests. Headers are given as {@code name:value}, and are never escaped. Not thread-safe. */
public final class StompClient implements AutoCloseable {

    /** A placeholder command, which {@link #next} returns once the server has closed the connection. */
    public static final String CLOSED = "(closed)";

    private static final int TIMEOUT_MILLIS = 60_000;

    private final Socket socket;
    private final InputStream in;

    /** @param headers the raw headers, without unescaping. If a header is repeated, the first value is used */
    public record Frame(String command, Map<String, String> headers, byte[] body) {

        /** Returns a header's value, or an empty string if it is missing. */
        public String header(String name) {
            return headers.getOrDefault(name, "");
        }

        public String text() {
            return new String(body, StandardCharsets.UTF_8);
        }

        @Override
        public String toString() {
            return command + " " + headers + " " + text();
        }
    }

    public StompClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    public StompClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Logs in with STOMP 1.2, unless the headers specify other versions. */
    public StompClient connect(String... headers) throws IOException {
        send("CONNECT", "", append(headers, "accept-version:1.2"));
        expect("CONNECTED");
        return this;
    }

    public void send(String command, String body, String... headers) throws IOException {
        send(command, body.getBytes(StandardCharsets.UTF_8), headers);
    }

    public void send(String command, byte[] body, String... headers) throws IOException {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        frame.writeBytes((command + "\n" + String.join("\n", append(headers, "\n"))).getBytes(StandardCharsets.UTF_8));
        frame.writeBytes(body);
        frame.write(0);
        frame.writeTo(socket.getOutputStream());
    }

    public void write(String raw) throws IOException {
        socket.getOutputStream().write(raw.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends a frame, and waits for its RECEIPT, which must be the next frame. */
    public void call(String command, String body, String... headers) throws IOException {
        send(command, body, append(headers, "receipt:call"));
        expect("RECEIPT");
    }

    private static String[] append(String[] headers, String extraHeader) {
        String[] result = Arrays.copyOf(headers, headers.length + 1);
        result[headers.length] = extraHeader;
        return result;
    }

    public Frame expect(String command) throws IOException {
        Frame frame = next();
        if (!frame.command().equals(command)) {
            throw new AssertionError("expected " + command + ", but got " + frame);
        }
        return frame;
    }

    /** Reads one raw byte, for testing heartbeats. */
    public int read() throws IOException {
        return in.read();
    }

    public Frame next() throws IOException {
        try {
            String command = "";
            while (command.isEmpty()) {
                command = readLine();
            }
            Map<String, String> headers = new LinkedHashMap<>();
            for (String line = readLine(); !line.isEmpty(); line = readLine()) {
                String[] parts = line.split(":", 2);
                headers.putIfAbsent(parts[0], parts[1]);
            }
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            body.writeBytes(in.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0"))));
            body.writeBytes(readUntil(0));
            return new Frame(command, headers, body.toByteArray());
        } catch (EOFException e) {
            return new Frame(CLOSED, Map.of(), new byte[0]);
        }
    }

    private String readLine() throws IOException {
        return new String(readUntil('\n'), StandardCharsets.UTF_8);
    }

    private byte[] readUntil(int terminator) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int next = in.read(); next != terminator; next = in.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            bytes.write(next);
        }
        return bytes.toByteArray();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
