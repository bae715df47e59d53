package io.leveret.node.stomp;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Encodes the command and the headers of a frame for a client. Pure. */
final class FrameHeaderEncoder {

    private final StringBuilder text = new StringBuilder(256);

    FrameHeaderEncoder(String command) {
        text.append(command).append('\n');
    }

    /** @param value null adds nothing */
    FrameHeaderEncoder add(String name, @Nullable String value) {
        if (value != null) {
            escape(name);
            text.append(':');
            escape(value);
            text.append('\n');
        }
        return this;
    }

    private void escape(String plain) {
        int from = 0;
        for (int at = 0; at < plain.length(); at++) {
            String escaped = switch (plain.charAt(at)) {
                case '\\' -> "\\\\";
                case ':' -> "\\c";
                case '\n' -> "\\n";
                case '\r' -> "\\r";
                case '\0' -> "\uFFFD"; // it has no escape, and would end the frame
                default -> null;
            };
            if (escaped != null) {
                text.append(plain, from, at).append(escaped);
                from = at + 1;
            }
        }
        text.append(from == 0 ? plain : plain.substring(from));
    }

    /** Everything before the body. Called once. */
    byte[] toBytes(int bodyBytes) {
        if (bodyBytes > 0) {
            text.append(Frame.CONTENT_LENGTH).append(':').append(bodyBytes).append('\n');
        }
        return text.append('\n').toString().getBytes(StandardCharsets.UTF_8);
    }
}
