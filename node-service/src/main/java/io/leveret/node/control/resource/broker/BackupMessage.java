package io.leveret.node.control.resource.broker;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.leveret.model.LosslessUtf8;
import io.leveret.model.ShortString;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.RequeueState;
import io.leveret.node.broker.queue.RequeueStateCodec;
import io.leveret.node.broker.queue.SavedMessage;
import io.leveret.node.control.view.JsonProperties;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message in the backup format, or one part of a large message. The wire-encoded properties and each body chunk are
 * in Base64. {@code due} is a delayed message's due time in epoch milliseconds. {@code part} is null for a whole body.
 * {@code requeues} is the delivery count, and {@code retry} the due time of the next retry; both may be null.
 * {@code binaryKey} is the routing key in Base64 if it is not UTF-8; {@code key} then has "?" for each invalid byte.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record BackupMessage(
        String exchange,
        String key,
        @JsonProperty("key_base64") @Nullable String binaryKey,
        String properties,
        List<String> body,
        @Nullable Long due,
        @Nullable Part part,
        @Nullable Long requeues,
        @Nullable Long retry) {
    /** Bodies are split into chunks of this size, because JSON parsers limit the length of a string. */
    private static final int CHUNK_BYTES = 1 << 20;

    /** The offset of a part within the body, and the total body size, both in bytes. */
    record Part(int offset, int size) {}

    /** Encodes a message with up to {@code maxBytes} of its body, from {@code offset} if the whole body is larger. */
    static BackupMessage of(Message message, @Nullable Long due, int offset, int maxBytes) {
        Base64.Encoder base64 = Base64.getEncoder();
        byte[] bytes = message.body();
        Part part = bytes.length > maxBytes ? new Part(offset, bytes.length) : null;
        int from = part == null ? 0 : offset;
        int to = (int) Math.min(bytes.length, (long) from + maxBytes);
        List<String> chunks = new ArrayList<>();
        for (int pos = from; pos < to; pos += CHUNK_BYTES) {
            chunks.add(base64.encodeToString(Arrays.copyOfRange(bytes, pos, Math.min(to, pos + CHUNK_BYTES))));
        }
        String key = message.routingKey();
        return new BackupMessage(
                message.exchange(),
                new String(key.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8),
                LosslessUtf8.isBinary(key) ? base64.encodeToString(LosslessUtf8.encode(key)) : null,
                base64.encodeToString(message.header()),
                chunks,
                due,
                part,
                null,
                null);
    }

    BackupMessage withRequeues(RequeueState state) {
        long time = RequeueStateCodec.encodeTime(state);
        Long retryAt = time == RequeueState.NOT_DELAYED ? null : time;
        return state.equals(RequeueState.NONE)
                ? this
                : new BackupMessage(exchange, key, binaryKey, properties, body, due, part, state.count(), retryAt);
    }

    byte[] decodeBody() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        body.forEach(chunk -> bytes.writeBytes(Base64.getDecoder().decode(chunk)));
        return bytes.toByteArray();
    }

    SavedMessage toSavedMessage(byte[] wholeBody) {
        byte[] header = Base64.getDecoder().decode(properties);
        RequeueState state = RequeueStateCodec.decode(
                requeues == null ? 0 : Math.min(Integer.MAX_VALUE, requeues),
                retry == null ? RequeueState.NOT_DELAYED : Math.max(RequeueState.NOT_DELAYED, retry));
        String routingKey = binaryKey == null
                ? key
                : LosslessUtf8.decode(Base64.getDecoder().decode(binaryKey));
        ShortString.checked("routing key", routingKey);
        return new SavedMessage(
                new Message(exchange, routingKey, header, wholeBody, JsonProperties.isPersistent(header)), due, state);
    }
}
