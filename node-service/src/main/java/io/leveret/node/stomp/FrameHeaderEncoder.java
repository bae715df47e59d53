package io.leveret.node.stomp;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Encodes the command and headers of an outgoing frame. Deterministic. */
final class FrameHeaderEncoder {

    private final StringBuilder text = new StringBuilder(256);

    FrameHeaderEncoder(String command) {
        text.append(command).append('\n');
    }

    /** Adds a header, unless the value is null. */
    FrameHeaderEncoder add(String name, @Nullable String value) {
        if (value != null) {
            appendEscaped(name);
            text.append(':');
            appendEscaped(value);
            text.append('\n');
        }
        return this;
    }

    private void appendEscaped(String raw) {
        int start = 0;
        for (int i = 0; i < raw.length(); i++) {
            String escaped = switch (raw.charAt(i)) {
                case '\\' -> "\\\\";
                case ':' -> "\\c";
                case '\n' -> "\\n";
                case '\r' -> "\\r";
                case '\0' -> "\uFFFD"; // NUL has no escape, and would terminate the frame
                default -> null;
            };
            if (escaped != null) {
                text.append(raw, start, i).append(escaped);
                start = i + 1;
            }
        }
        text.append(start == 0 ? raw : raw.substring(start));
    }

    /** Returns the encoded command and headers, including the blank line. Must be called only once. */
    byte[] toBytes(int bodyBytes) {
        if (bodyBytes > 0) {
            text.append(Frame.CONTENT_LENGTH).append(':').append(bodyBytes).append('\n');
        }
        return text.append('\n').toString().getBytes(StandardCharsets.UTF_8);
    }
}
