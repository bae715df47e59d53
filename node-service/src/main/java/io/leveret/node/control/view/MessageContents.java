package io.leveret.node.control.view;

import io.leveret.model.LosslessUtf8;
import io.leveret.model.view.TailedMessage;
import io.leveret.node.broker.message.Message;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;

/** Converts messages to JSON for the tail and the message browser. */
public final class MessageContents {
    private MessageContents() {}

    /**
     * Returns a message with up to {@code maxBytes} of its body, as text if that is UTF-8 and otherwise in Base64.
     *
     * @param bodyBytes the length of the published body, which exceeds that of a preview
     */
    public static TailedMessage.Content of(Message message, int bodyBytes, int maxBytes) {
        byte[] body = Arrays.copyOf(message.body(), Math.min(message.body().length, maxBytes));
        boolean isTruncated = body.length < bodyBytes;
        CharBuffer text = CharBuffer.allocate(body.length);
        // A body that is cut off in the middle of a UTF-8 sequence is still treated as text.
        boolean isText = !StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(body), text, !isTruncated)
                .isError();
        return new TailedMessage.Content(
                message.exchange(),
                LosslessUtf8.toDisplayString(message.routingKey()),
                JsonProperties.toMap(message.header()),
                isText ? text.flip().toString() : Base64.getEncoder().encodeToString(body),
                isText ? "string" : "base64",
                isTruncated);
    }
}
