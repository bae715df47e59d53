package io.leveret.node.cluster.mqtt;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.mqtt.RetainedPage;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.leader.CompactedQueue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Builds pages of retained messages on the executor of their leader, and decodes them for the requester. */
final class RetainedScanner {
    /** Limits the time on the event loop for a filter that matches few of the keys that it must visit. */
    private static final int MAX_VISITED_KEYS = 2048;

    private static final int MAX_READ_BYTES = 1 << 20;
    /** Covers the key and short properties, which {@link LiveMessage#bytes} omits. */
    private static final int ENTRY_OVERHEAD_BYTES = 512;

    private RetainedScanner() {}

    /** The response starts with 0 and a page, or with the size that the request must allow for the first message. */
    static CompletionStage<ByteBuffer> read(CompactedQueue queue, MqttRequest.Read request) {
        queue.requireServing();
        KeyFilter filter = new KeyFilter(request.bindingKey());
        List<LiveMessage> selected = new ArrayList<>();
        long responseBytes = 0;
        long readBytes = 0;
        String last = request.after();
        String key = queue.ceilingKey(last == null ? "" : KeyFilter.successor(last));
        for (int visited = 0; key != null && visited < MAX_VISITED_KEYS; visited++) {
            String target = filter.seek(key);
            LiveMessage entry = key.equals(target) ? queue.find(key) : null;
            if (entry != null) {
                int size =
                        ENTRY_OVERHEAD_BYTES + entry.bytes() - Math.max(0, entry.bodyBytes() - request.maxBodyBytes());
                responseBytes += size;
                if (selected.isEmpty() && size > request.maxBytes()) {
                    return CompletableFuture.completedFuture(RequestSender.encode(out -> out.putVarint(size)));
                } else if (responseBytes > request.maxBytes()
                        || readBytes > MAX_READ_BYTES
                        || selected.size() == request.maxCount()) {
                    break;
                }
                selected.add(entry);
                readBytes += entry.bytes();
            }
            last = key;
            key = target == null ? null : queue.ceilingKey(key.equals(target) ? KeyFilter.successor(key) : target);
        }
        String next = key == null ? null : last;
        // A missing message was superseded while the read waited, so its key has a newer value.
        return queue.read(selected)
                .thenCompose(copies -> copies.size() < selected.size()
                        ? read(queue, request)
                        : CompletableFuture.completedFuture(encode(copies, next, request.maxBodyBytes())));
    }

    private static ByteBuffer encode(List<MessageCopy> copies, @Nullable String next, int maxBodyBytes) {
        List<MessageCopy> sorted = copies.stream()
                .sorted(Comparator.comparing(copy -> copy.message().routingKey()))
                .toList();
        return RequestSender.encode(out -> {
            out.putVarint(0);
            out.putOptionalText(next);
            out.putList(sorted, (ignored, copy) -> {
                Message message = copy.message();
                byte[] body = message.body();
                out.putVarint(copy.expiresAtMillis());
                out.putVarint(body.length);
                out.putText(message.routingKey());
                out.putBytes(message.header());
                out.putBytes(body.length > maxBodyBytes ? Arrays.copyOf(body, maxBodyBytes) : body);
            });
        });
    }

    static RetainedPage decodePage(RecordReader in) {
        String next = in.getOptionalText();
        return new RetainedPage(in.getList(RetainedScanner::decodeEntry), next);
    }

    private static RetainedPage.Entry decodeEntry(RecordReader in) {
        long expiresAtMillis = in.getVarint();
        int bodyBytes = in.getInt();
        String key = in.getText();
        byte[] header = in.getBytes();
        // The queue stores every message as persistent, so only the properties still have the QoS.
        Message message = new Message(
                "", key, header, in.getBytes(), MessageProperties.of(header).deliveryMode() == 2);
        return new RetainedPage.Entry(
                message, bodyBytes, expiresAtMillis == LiveMessage.NEVER ? null : expiresAtMillis);
    }
}
