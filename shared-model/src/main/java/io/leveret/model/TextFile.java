package io.leveret.model;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Decodes files that users write, in the forms in which editors and shells save them: UTF-8 or UTF-16, with or without
 * a byte order mark, and with any line endings. Other encodings cannot be recognised reliably, and are refused.
 * Thread-safe. A file may have up to 16 MiB.
 */
public final class TextFile {
    private static final int MAX_BYTES = 16 << 20;

    private TextFile() {}

    /** Reads a file as by {@link #decode}. Throws, naming the line, if the encoding is not supported. */
    public static String read(Path file) throws IOException {
        byte[] utf8 = toUtf8(readBytes(file));
        CharBuffer decoded = CharBuffer.allocate(utf8.length);
        boolean isInvalid =
                UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8), decoded, true).isError();
        String text = normalize(decoded.flip().toString());
        if (isInvalid) {
            long line = 1 + text.chars().filter(c -> c == '\n').count();
            throw new IOException("line " + line + " is not UTF-8. Save the file as UTF-8");
        }
        return text;
    }

    /** Reads a file or pipe, and throws if it exceeds the size limit. */
    public static byte[] readBytes(Path file) throws IOException {
        try (InputStream stream = Files.newInputStream(file)) {
            byte[] bytes = stream.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new IOException("the file is larger than " + (MAX_BYTES >> 20) + " MiB");
            }
            return bytes;
        }
    }

    /** Returns the text with {@code \n} line endings and no byte order marks. Invalid bytes become U+FFFD. */
    public static String decode(byte[] bytes) {
        return normalize(new String(toUtf8(bytes), UTF_8));
    }

    /** Converts UTF-16, which Windows PowerShell writes by default, to UTF-8. Returns other input unchanged. */
    public static byte[] toUtf8(byte[] bytes) {
        Charset charset = bytes.length < 2 ? null : detectUtf16(bytes[0], bytes[1]);
        if (charset == null) {
            return bytes;
        }
        try {
            return charset.newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString()
                    .getBytes(UTF_8);
        } catch (CharacterCodingException notUtf16) {
            return bytes;
        }
    }

    /** Recognises UTF-16 by a byte order mark, or by the zero byte of a first character in ASCII. */
    private static @Nullable Charset detectUtf16(byte first, byte second) {
        if ((first == -1 && second == -2) || (first == -2 && second == -1)) {
            return UTF_16;
        }
        return first > 0 && second == 0 ? UTF_16LE : first == 0 && second > 0 ? UTF_16BE : null;
    }

    /** Removes byte order marks anywhere, because each file of a concatenation may start with one. */
    private static String normalize(String text) {
        return text.replace("\uFEFF", "").replace("\r\n", "\n").replace('\r', '\n');
    }
}
