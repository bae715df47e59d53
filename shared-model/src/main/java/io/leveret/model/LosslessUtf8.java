package io.leveret.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.Base64;

/**
 * Converts arbitrary bytes, such as a routing key, to a string and back. As with Python's {@code surrogateescape}, each
 * byte that is not valid UTF-8 is escaped as an unpaired surrogate, U+DC80 to U+DCFF, which valid UTF-8 never yields.
 * Deterministic and thread-safe.
 */
public final class LosslessUtf8 {
    /** Starts the text that stands for bytes which are not UTF-8, as in RabbitMQ. */
    public static final String BASE64_PREFIX = "Not UTF-8, base64 is: ";

    private static final int ESCAPE_BASE = 0xDC00;

    private LosslessUtf8() {}

    public static String decode(byte[] bytes) {
        return decode(bytes, 0, bytes.length);
    }

    public static String decode(byte[] bytes, int offset, int length) {
        String text = new String(bytes, offset, length, UTF_8);
        if (text.indexOf('\uFFFD') < 0) {
            return text;
        }
        CharsetDecoder decoder = UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes, offset, length);
        CharBuffer out = CharBuffer.allocate(length);
        while (decoder.decode(in, out, true).isError()) {
            out.put((char) (ESCAPE_BASE | (in.get() & 0xff)));
        }
        return out.flip().toString();
    }

    /** Reverses {@link #decode}. The result is as long as that of {@link String#getBytes} in UTF-8. */
    public static byte[] encode(String text) {
        int escape = indexOfEscape(text, 0);
        if (escape < 0) {
            return text.getBytes(UTF_8);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int start = 0;
        while (escape >= 0) {
            out.writeBytes(text.substring(start, escape).getBytes(UTF_8));
            out.write(text.charAt(escape) - ESCAPE_BASE);
            start = escape + 1;
            escape = indexOfEscape(text, start);
        }
        out.writeBytes(text.substring(start).getBytes(UTF_8));
        return out.toByteArray();
    }

    /** Returns whether the string stands for bytes that are not valid UTF-8. */
    public static boolean isBinary(String text) {
        return indexOfEscape(text, 0) >= 0;
    }

    /** Returns text unchanged, and a binary string in the form in which RabbitMQ's HTTP API shows binary headers. */
    public static String toDisplayString(String text) {
        return isBinary(text) ? BASE64_PREFIX + Base64.getEncoder().encodeToString(encode(text)) : text;
    }

    private static int indexOfEscape(String text, int from) {
        for (int i = from; i < text.length(); i++) {
            if ((text.charAt(i) & 0xFF80) == (ESCAPE_BASE | 0x80)
                    && (i == 0 || !Character.isHighSurrogate(text.charAt(i - 1)))) {
                return i;
            }
        }
        return -1;
    }
}
