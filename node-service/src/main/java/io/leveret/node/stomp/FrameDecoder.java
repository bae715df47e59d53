package io.leveret.node.stomp;

import io.leveret.node.clients.IncomingBodies;
import io.leveret.node.runtime.MessagePool;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.ByteProcessor;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Decodes a connection's bytes into frames. As in RabbitMQ, escapes and CRLF are recognised in all versions and frames.
 * Error messages never quote the client's input, which may contain a passcode. Not thread-safe.
 *
 * <p>Buffers at most {@link #MAX_HEADER_SECTION_BYTES} and one body. The body buffer grows as bytes arrive, and
 * reserves memory from the {@link MessagePool} once it exceeds 64 KiB.
 */
final class FrameDecoder implements IncomingBodies.BodyListener {

    /** Maximum size of the command and headers. Large enough for an OAuth token, yet fits in one AMQP frame. */
    static final int MAX_HEADER_SECTION_BYTES = 64 << 10;

    static final int MAX_HEADERS = 256;

    /** Memory overhead of a header entry, excluding its text. */
    private static final int HEADER_OVERHEAD_BYTES = 128;

    private static final int MAX_COMMAND_LENGTH = 32;
    private static final byte[] EMPTY = new byte[0];
    private static final ByteProcessor FIND_LINE_END = b -> b != '\n' && b != 0;

    private final Listener listener;
    private final BodyAllocator allocator;
    private final int maxBodyBytes;
    private final String limitName;

    /** The command of the frame being decoded. Empty between frames. */
    private String command = "";

    private Map<String, String> headers = new LinkedHashMap<>();
    private int headerSectionBytes;

    /** The number of bytes of an incomplete line that have already been scanned for the line end. */
    private int scannedBytes;

    private boolean isInBody;

    /** The content-length, or -1 if the body is terminated by NUL. */
    private int contentLength;

    private byte[] body = EMPTY;
    private int receivedBytes;
    private int reservedBytes;
    private IncomingBodies.Reservation reservation = IncomingBodies.Reservation.NONE;
    private boolean isClosed;
    private long frameCount;

    interface Listener {

        /** Called when the command line of a frame has been read. */
        void onCommand(String command);

        void onFrame(Frame frame);

        /** Called on a decoding error. The decoder ignores all further input. */
        void onMalformedFrame(StompException error);

        /** Whether decoding is paused, leaving the next frame in the buffer. */
        default boolean isPaused() {
            return false;
        }

        /** Whether the frame, whose body is still arriving, would be routed to a queue that is not responding. */
        default boolean isDestinationStalled(Frame partialFrame) {
            return false;
        }
    }

    /** Reserves memory for a large frame body: see {@link IncomingBodies#reserve}. */
    interface BodyAllocator {

        IncomingBodies.Reservation reserve(int bytes, IncomingBodies.BodyListener listener);
    }

    /** @param limitName the name of the setting that defines {@code maxBodyBytes}, for error messages */
    FrameDecoder(Listener listener, BodyAllocator allocator, int maxBodyBytes, String limitName) {
        this.listener = listener;
        this.allocator = allocator;
        this.maxBodyBytes = maxBodyBytes;
        this.limitName = limitName;
    }

    /** Consumes all input except an incomplete line. Stops early if the listener is paused. */
    void decode(ByteBuf in) {
        boolean canContinue = true;
        while (canContinue && !isClosed && in.isReadable() && !listener.isPaused()) {
            try {
                canContinue = isInBody ? readBody(in) : readLine(in);
            } catch (StompException e) {
                fail(e);
            }
        }
        if (isClosed) {
            in.skipBytes(in.readableBytes());
        }
    }

    private boolean readLine(ByteBuf in) {
        int start = in.readerIndex();
        if (command.isEmpty() && isBetweenFrames(in.getByte(start))) {
            in.skipBytes(1);
            return true;
        }
        int end = in.forEachByte(start + scannedBytes, in.readableBytes() - scannedBytes, FIND_LINE_END);
        int length = end < 0 ? in.readableBytes() : end - start;
        if (headerSectionBytes + length >= MAX_HEADER_SECTION_BYTES) {
            throw tooLarge("The command and the headers of a frame may have " + MAX_HEADER_SECTION_BYTES + " bytes.");
        }
        scannedBytes = end < 0 ? length : 0;
        if (end < 0) {
            return false;
        }
        if (in.getByte(end) == 0) {
            throw malformed("A NUL came before the empty line that ends the headers.");
        }
        headerSectionBytes += length + 1;
        String line = decodeUtf8(in, start, length > 0 && in.getByte(end - 1) == '\r' ? length - 1 : length);
        in.readerIndex(end + 1);
        if (command.isEmpty()) {
            startFrame(line);
        } else if (line.isEmpty()) {
            startBody();
        } else {
            addHeader(line);
        }
        return true;
    }

    /** Whether the byte is padding between frames: a heartbeat, or the extra NUL that some clients send. */
    private static boolean isBetweenFrames(byte next) {
        return next == '\n' || next == '\r' || next == 0;
    }

    private static String decodeUtf8(ByteBuf in, int start, int length) {
        String text = in.toString(start, length, StandardCharsets.UTF_8);
        if (text.indexOf('\uFFFD') >= 0 && !ByteBufUtil.isText(in, start, length, StandardCharsets.UTF_8)) {
            throw malformed("The command or a header is not UTF-8.");
        }
        return text;
    }

    /** Validates the command. HTTP requests must be rejected, because a web page can post frames to any port. */
    private void startFrame(String line) {
        boolean isCommand = line.length() <= MAX_COMMAND_LENGTH;
        for (int i = 0; i < line.length() && isCommand; i++) {
            isCommand = line.charAt(i) >= 'A' && line.charAt(i) <= 'Z';
        }
        if (!isCommand) {
            throw malformed("A frame must begin with a command in capital letters, such as CONNECT or SEND.");
        }
        command = line;
        listener.onCommand(line);
    }

    private void addHeader(String line) {
        int colon = line.indexOf(':');
        if (colon < 0) {
            throw malformed("A header has no colon. An empty line must separate the headers from the body.");
        }
        headers.putIfAbsent(unescape(line.substring(0, colon)), unescape(line.substring(colon + 1)));
        if (headers.size() > MAX_HEADERS) {
            throw tooLarge("A frame may have " + MAX_HEADERS + " headers.");
        }
    }

    private static String unescape(String text) {
        if (text.indexOf('\\') < 0) {
            return text;
        }
        StringBuilder unescaped = new StringBuilder(text.length());
        int index = 0;
        while (index < text.length()) {
            char next = text.charAt(index++);
            if (next == '\\') {
                int escapeIndex = index < text.length() ? "\\cnr".indexOf(text.charAt(index++)) : -1;
                if (escapeIndex < 0) {
                    throw malformed("A header has an unknown escape. Write a backslash as \\\\.");
                }
                next = "\\:\n\r".charAt(escapeIndex);
            }
            unescaped.append(next);
        }
        return unescaped.toString();
    }

    /** Only SEND has a content-length. In an ACK that echoes a MESSAGE's headers, it describes that message. */
    private void startBody() {
        String text = command.equals("SEND") ? headers.get(Frame.CONTENT_LENGTH) : null;
        long length = text == null ? -1 : parseLength(text);
        checkBodySize(length);
        contentLength = (int) length;
        isInBody = true;
    }

    private static long parseLength(String text) {
        try {
            long length = Long.parseLong(text.strip());
            if (length >= 0) {
                return length;
            }
        } catch (NumberFormatException e) {
            // rejected below
        }
        throw malformed("'content-length' is not a number of bytes.");
    }

    private void checkBodySize(long bytes) {
        if (bytes > maxBodyBytes) {
            throw tooLarge("The body of a frame may have " + maxBodyBytes + " bytes (" + limitName + ").");
        }
    }

    private boolean readBody(ByteBuf in) {
        int remaining = contentLength >= 0 ? contentLength - receivedBytes : in.bytesBefore((byte) 0);
        boolean isComplete = remaining >= 0 && remaining < in.readableBytes();
        int length = isComplete ? remaining : in.readableBytes();
        checkBodySize((long) receivedBytes + length);
        if (receivedBytes + length > body.length) {
            body = Arrays.copyOf(body, isComplete ? receivedBytes + length : reserveCapacity(receivedBytes + length));
        }
        in.readBytes(body, receivedBytes, length);
        receivedBytes += length;
        reservation.onReceived(length);
        if (!isComplete) {
            return false;
        }
        if (in.readByte() != 0) {
            throw malformed("No NUL follows the " + contentLength
                    + " bytes of 'content-length'. It counts bytes, not characters.");
        }
        byte[] completeBody = receivedBytes == body.length ? body : Arrays.copyOf(body, receivedBytes);
        Frame frame = new Frame(
                command,
                headers,
                completeBody,
                receivedBytes + 2 * headerSectionBytes + HEADER_OVERHEAD_BYTES * (headers.size() + 1));
        reset();
        frameCount++;
        listener.onFrame(frame);
        return true;
    }

    private int reserveCapacity(int requiredBytes) {
        int maxCapacity = contentLength >= 0 ? contentLength : maxBodyBytes;
        int capacity = Math.min(maxCapacity, Math.max(requiredBytes, 2 * body.length));
        if (requiredBytes <= MessagePool.SMALL_BYTES) {
            return Math.min(capacity, MessagePool.SMALL_BYTES);
        }
        if (capacity > reservedBytes) {
            releaseReservation();
            reservedBytes = Math.max(contentLength, capacity);
            reservation = allocator.reserve(reservedBytes, this);
        }
        return capacity;
    }

    @Override
    public boolean isDestinationStalled() {
        return listener.isDestinationStalled(new Frame(command, headers, EMPTY, 0));
    }

    @Override
    public void onBodyTimedOut(String reason) {
        fail(StompException.ofCode("PRECONDITION_FAILED", reason));
    }

    @Override
    public void onBodyGranted() {
        // Nothing to do: reading resumes, and the body buffer grows as bytes arrive.
    }

    @Override
    public void onBodyRefused() {
        fail(StompException.ofCode(
                "CONTENT_TOO_LARGE",
                "not enough memory for a message body of " + reservedBytes + " bytes at present, try again later"));
    }

    private void fail(StompException error) {
        String receipt = headers.get(Frame.RECEIPT);
        close();
        listener.onMalformedFrame(error.withHeader("receipt-id", receipt));
    }

    /** Discards an incomplete frame, and ignores all further bytes. */
    void close() {
        isClosed = true;
        reset();
    }

    private void reset() {
        command = "";
        headers = new LinkedHashMap<>();
        headerSectionBytes = 0;
        isInBody = false;
        body = EMPTY;
        receivedBytes = 0;
        releaseReservation();
    }

    private void releaseReservation() {
        IncomingBodies.Reservation previous = reservation;
        reservation = IncomingBodies.Reservation.NONE;
        reservedBytes = 0;
        previous.release();
    }

    long frameCount() {
        return frameCount;
    }

    private static StompException malformed(String detail) {
        return StompException.fatal("Malformed frame", detail);
    }

    static StompException tooLarge(String detail) {
        return StompException.fatal("Frame too large", detail);
    }
}
