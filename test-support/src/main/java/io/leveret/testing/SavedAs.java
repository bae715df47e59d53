package io.leveret.testing;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;

/** The forms in which editors and shells save a text file. */
public enum SavedAs {
    CR_LF,
    CR,
    TRAILING_SPACES,
    NO_FINAL_LINE_END,
    BYTE_ORDER_MARK,
    /** As Windows PowerShell redirects output: little-endian, with a byte order mark and CR LF. */
    UTF_16,
    UTF_16_BIG_ENDIAN,
    UTF_16_WITHOUT_MARK,
    WINDOWS_1252;

    /** Encodes a text whose lines end with {@code \n}. */
    public byte[] encode(String text) {
        return switch (this) {
            case CR_LF -> text.replace("\n", "\r\n").getBytes(UTF_8);
            case CR -> text.replace('\n', '\r').getBytes(UTF_8);
            case TRAILING_SPACES -> text.replace("\n", " \t\n").getBytes(UTF_8);
            case NO_FINAL_LINE_END -> text.stripTrailing().getBytes(UTF_8);
            case BYTE_ORDER_MARK -> ("\uFEFF" + text).getBytes(UTF_8);
            case UTF_16 -> ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(UTF_16LE);
            case UTF_16_BIG_ENDIAN -> ("\uFEFF" + text).getBytes(UTF_16BE);
            case UTF_16_WITHOUT_MARK -> text.getBytes(UTF_16LE);
            case WINDOWS_1252 -> text.getBytes(Charset.forName("windows-1252"));
        };
    }
}
