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
 * Splits the bytes of a connection into frames. As in RabbitMQ, escapes and CRLF count in every version and every frame.
 * No error repeats a line of the client, because that may be a passcode. One thread.
 *
 * <p>Bound: {@link #HEAD_BYTES_MAX} and one body. The body grows with the bytes that arrive, and needs memory of the
 * {@link MessagePool} once it is not small.
 */
final class FrameDecoder implements IncomingBodies.BodyListener {

    /** For the command and all headers. A token fits, and so do the properties into one frame of AMQP. */
    static final int HEAD_BYTES_MAX = 64 << 10;

    static final int HEADERS_MAX = 256;

    /** What the entry of a header takes in memory, beside its text. */
    private static final int HEADER_BYTES = 128;

    private static final int COMMAND_LETTERS_MAX = 32;
    private static final byte[] EMPTY = new byte[0];
    private static final ByteProcessor TO_LINE_END = each -> each != '\n' && each != 0;

    private final Listener listener;
    private final BodyAllocator memory;
    private final int bodyBytesMax;
    private final String limitName;

    /** Empty between frames. */
    private String command = "";

    private Map<String, String> headers = new LinkedHashMap<>();
    private int headBytes;

    /** How many bytes of an incomplete line have been searched for its end. */
    private int searched;

    private boolean isInBody;

    /** The content-length; -1 if a NUL ends the body. */
    private int announced;

    private byte[] body = EMPTY;
    private int received;
    private int reserved;
    private IncomingBodies.Reservation reservation = IncomingBodies.Reservation.NONE;
    private boolean isClosed;
    private long frames;

    interface Listener {

        /** The command of a frame has arrived. */
        void begun(String command);

        void frame(Frame frame);

        /** The decoder ignores all further bytes. */
        void malformed(StompException fault);

        /** Whether the next frame must stay in the buffer. */
        default boolean isPaused() {
            return false;
        }

        /** Whether a frame whose body has not arrived yet would go to a stalled queue. */
        default boolean isDestinationStalled(Frame withoutBody) {
            return false;
        }
    }

    /** See {@link IncomingBodies#reserve}. */
    interface BodyAllocator {

        IncomingBodies.Reservation reserve(int bytes, IncomingBodies.BodyListener listener);
    }

    /** @param limitName the setting behind {@code bodyBytesMax} */
    FrameDecoder(Listener listener, BodyAllocator memory, int bodyBytesMax, String limitName) {
        this.listener = listener;
        this.memory = memory;
        this.bodyBytesMax = bodyBytesMax;
        this.limitName = limitName;
    }

    /** Takes all bytes but those of an incomplete line, or until the listener is paused. */
    void decode(ByteBuf in) {
        boolean isMore = true;
        while (isMore && !isClosed && in.isReadable() && !listener.isPaused()) {
            try {
                isMore = isInBody ? readBody(in) : readLine(in);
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
        int end = in.forEachByte(start + searched, in.readableBytes() - searched, TO_LINE_END);
        int length = end < 0 ? in.readableBytes() : end - start;
        if (headBytes + length >= HEAD_BYTES_MAX) {
            throw tooLarge("The command and the headers of a frame may have " + HEAD_BYTES_MAX + " bytes.");
        }
        searched = end < 0 ? length : 0;
        if (end < 0) {
            return false;
        }
        if (in.getByte(end) == 0) {
            throw malformed("A NUL came before the empty line that ends the headers.");
        }
        headBytes += length + 1;
        String line = text(in, start, length > 0 && in.getByte(end - 1) == '\r' ? length - 1 : length);
        in.readerIndex(end + 1);
        if (command.isEmpty()) {
            begin(line);
        } else if (line.isEmpty()) {
            beginBody();
        } else {
            addHeader(line);
        }
        return true;
    }

    /** Heartbeats, and the second NUL that some clients send. */
    private static boolean isBetweenFrames(byte next) {
        return next == '\n' || next == '\r' || next == 0;
    }

    private static String text(ByteBuf in, int start, int length) {
        String text = in.toString(start, length, StandardCharsets.UTF_8);
        if (text.indexOf('\uFFFD') >= 0 && !ByteBufUtil.isText(in, start, length, StandardCharsets.UTF_8)) {
            throw malformed("The command or a header is not UTF-8.");
        }
        return text;
    }

    /** A web page can make a browser post frames to any port, so a line of HTTP must end the connection. */
    private void begin(String line) {
        boolean isCommand = line.length() <= COMMAND_LETTERS_MAX;
        for (int i = 0; i < line.length() && isCommand; i++) {
            isCommand = line.charAt(i) >= 'A' && line.charAt(i) <= 'Z';
        }
        if (!isCommand) {
            throw malformed("A frame must begin with a command in capital letters, such as CONNECT or SEND.");
        }
        command = line;
        listener.begun(line);
    }

    private void addHeader(String line) {
        int colon = line.indexOf(':');
        if (colon < 0) {
            throw malformed("A header has no colon. An empty line must separate the headers from the body.");
        }
        headers.putIfAbsent(unescape(line.substring(0, colon)), unescape(line.substring(colon + 1)));
        if (headers.size() > HEADERS_MAX) {
            throw tooLarge("A frame may have " + HEADERS_MAX + " headers.");
        }
    }

    private static String unescape(String text) {
        if (text.indexOf('\\') < 0) {
            return text;
        }
        StringBuilder plain = new StringBuilder(text.length());
        int at = 0;
        while (at < text.length()) {
            char next = text.charAt(at++);
            if (next == '\\') {
                int which = at < text.length() ? "\\cnr".indexOf(text.charAt(at++)) : -1;
                if (which < 0) {
                    throw malformed("A header has an unknown escape. Write a backslash as \\\\.");
                }
                next = "\\:\n\r".charAt(which);
            }
            plain.append(next);
        }
        return plain.toString();
    }

    private void beginBody() {
        String text = headers.get(Frame.CONTENT_LENGTH);
        long length = text == null ? -1 : parseLength(text);
        checkBody(length);
        announced = (int) length;
        isInBody = true;
    }

    private static long parseLength(String text) {
        try {
            long length = Long.parseLong(text.strip());
            if (length >= 0) {
                return length;
            }
        } catch (NumberFormatException e) {
            // refused below
        }
        throw malformed("'content-length' is not a number of bytes.");
    }

    private void checkBody(long bytes) {
        if (bytes > bodyBytesMax) {
            throw tooLarge("The body of a frame may have " + bodyBytesMax + " bytes (" + limitName + ").");
        }
    }

    private boolean readBody(ByteBuf in) {
        int missing = announced >= 0 ? announced - received : in.bytesBefore((byte) 0);
        boolean isComplete = missing >= 0 && missing < in.readableBytes();
        int length = isComplete ? missing : in.readableBytes();
        checkBody((long) received + length);
        if (received + length > body.length) {
            body = Arrays.copyOf(body, isComplete ? received + length : roomFor(received + length));
        }
        in.readBytes(body, received, length);
        received += length;
        reservation.onReceived(length);
        if (!isComplete) {
            return false;
        }
        if (in.readByte() != 0) {
            throw malformed(
                    "No NUL follows the " + announced + " bytes of 'content-length'. It counts bytes, not characters.");
        }
        byte[] whole = received == body.length ? body : Arrays.copyOf(body, received);
        Frame frame =
                new Frame(command, headers, whole, received + 2 * headBytes + HEADER_BYTES * (headers.size() + 1));
        reset();
        frames++;
        listener.frame(frame);
        return true;
    }

    private int roomFor(int needed) {
        int most = announced >= 0 ? announced : bodyBytesMax;
        int room = Math.min(most, Math.max(needed, 2 * body.length));
        if (needed <= MessagePool.SMALL_BYTES) {
            return Math.min(room, MessagePool.SMALL_BYTES);
        }
        if (room > reserved) {
            release();
            reserved = Math.max(announced, room);
            reservation = memory.reserve(reserved, this);
        }
        return room;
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
    public void bodyGranted() {
        // The socket is read again, and the body grows with it.
    }

    @Override
    public void bodyRefused() {
        fail(StompException.ofCode(
                "CONTENT_TOO_LARGE",
                "not enough memory for a message body of " + reserved + " bytes at present, try again later"));
    }

    private void fail(StompException fault) {
        String receipt = headers.get(Frame.RECEIPT);
        close();
        listener.malformed(fault.with("receipt-id", receipt));
    }

    /** Discards an incomplete frame, and ignores all further bytes. */
    void close() {
        isClosed = true;
        reset();
    }

    private void reset() {
        command = "";
        headers = new LinkedHashMap<>();
        headBytes = 0;
        isInBody = false;
        body = EMPTY;
        received = 0;
        release();
    }

    private void release() {
        IncomingBodies.Reservation was = reservation;
        reservation = IncomingBodies.Reservation.NONE;
        reserved = 0;
        was.release();
    }

    long frames() {
        return frames;
    }

    private static StompException malformed(String detail) {
        return StompException.fatal("Malformed frame", detail);
    }

    static StompException tooLarge(String detail) {
        return StompException.fatal("Frame too large", detail);
    }
}
