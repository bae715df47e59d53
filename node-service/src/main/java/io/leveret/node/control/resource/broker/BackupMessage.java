package io.leveret.node.control.resource.broker;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.SavedMessage;
import io.leveret.node.control.view.JsonProperties;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message as a backup has it, or a part of a large one.
 *
 * @param properties as on the wire, in Base64
 * @param body in pieces, each in Base64
 * @param due when the delay of a delayed message ends, in milliseconds since 1970
 * @param part where these pieces belong; null if they are the whole body
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record BackupMessage(
        String exchange,
        String key,
        String properties,
        List<String> body,
        @Nullable Long due,
        @Nullable Part part) {
    /** Parsers of JSON limit the length of a text. */
    private static final int CHUNK_BYTES = 1 << 20;

    /** The pieces begin at this offset of a body with this size, both in bytes. */
    record Part(int offset, int size) {}

    /** The message with at most so many bytes of its body. A body that is no longer is whole, whatever the offset. */
    static BackupMessage of(Message message, @Nullable Long due, int offset, int maxBytes) {
        Base64.Encoder base64 = Base64.getEncoder();
        byte[] bytes = message.body();
        Part part = bytes.length > maxBytes ? new Part(offset, bytes.length) : null;
        int from = part == null ? 0 : offset;
        int to = (int) Math.min(bytes.length, (long) from + maxBytes);
        List<String> chunks = new ArrayList<>();
        for (int position = from; position < to; position += CHUNK_BYTES) {
            chunks.add(
                    base64.encodeToString(Arrays.copyOfRange(bytes, position, Math.min(to, position + CHUNK_BYTES))));
        }
        return new BackupMessage(
                message.exchange(), message.routingKey(), base64.encodeToString(message.header()), chunks, due, part);
    }

    /** The bytes of its pieces. */
    byte[] decodeBody() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        body.forEach(chunk -> bytes.writeBytes(Base64.getDecoder().decode(chunk)));
        return bytes.toByteArray();
    }

    SavedMessage toSavedMessage(byte[] wholeBody) {
        byte[] header = Base64.getDecoder().decode(properties);
        return new SavedMessage(
                new Message(exchange, key, header, wholeBody, JsonProperties.isPersistent(header)), due);
    }
}
