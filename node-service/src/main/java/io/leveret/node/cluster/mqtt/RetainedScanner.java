package io.leveret.node.cluster.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.mqtt.RetainedReader.Range;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.leader.CompactedQueue;
import io.leveret.node.cluster.replication.leader.KeySnapshots;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds the response to one read of retained messages. It starts with 0, or consists of the size that the request must
 * allow for the first message. Owned by the executor of the queue's leader.
 */
final class RetainedScanner {
    /** Limits the time on the event loop for a filter that matches few of the keys that it must visit. */
    private static final int MAX_VISITED_KEYS = 2048;
    /** Lets a filter without wildcards end on its first page, however many filters precede it. */
    private static final int MIN_VISITED_KEYS = 8;

    private static final int MAX_READ_BYTES = 1 << 20;
    /** Covers the key and short properties, which {@link LiveMessage#bytes} omits. */
    private static final int ENTRY_OVERHEAD_BYTES = 512;

    private record Page(List<MessageId> ids, @Nullable String next) {}

    private final CompactedQueue queue;
    private final int maxCount;
    private final int maxBytes;
    private final int maxBodyBytes;
    private final List<Page> pages = new ArrayList<>();
    private final Map<MessageId, LiveMessage> selected = new HashMap<>();
    private final Map<MessageId, MessageCopy> copies = new HashMap<>();

    /** Null to read the current values. */
    private KeySnapshots.@Nullable Id snapshot;

    private boolean hasSnapshotEnded;
    /** Whether a key has changed since the snapshot, which has ended. */
    private boolean isLost;

    private int count;
    private int visitedKeys;
    private long responseBytes;
    private long readBytes;
    /** The size of the first message that did not fit, or 0. */
    private int refusedBytes;

    private RetainedScanner(CompactedQueue queue, int maxCount, int maxBytes, int maxBodyBytes) {
        queue.requireServing();
        this.queue = queue;
        this.maxCount = maxCount;
        this.maxBytes = maxBytes;
        this.maxBodyBytes = maxBodyBytes;
    }

    static CompletionStage<ByteBuffer> read(CompactedQueue queue, MqttRequest.Read request) {
        RetainedScanner scanner =
                new RetainedScanner(queue, request.maxCount(), request.maxBytes(), request.maxBodyBytes());
        scanner.scan(request.bindingKey(), request.after());
        return scanner.needsLargerPage()
                ? scanner.requestLargerPage()
                : scanner.respond(out -> scanner.writePage(out, scanner.pages.get(0)), () -> read(queue, request));
    }

    static CompletionStage<ByteBuffer> read(CompactedQueue queue, MqttRequest.ReadSnapshot request) {
        RetainedScanner scanner = new RetainedScanner(queue, request.maxCount(), request.maxBytes(), Integer.MAX_VALUE);
        KeySnapshots.Id snapshot = request.snapshot();
        return snapshot == null ? scanner.openSnapshot(request) : scanner.continueSnapshot(snapshot, request);
    }

    /** Leaves the snapshot open only if a range has further pages. */
    private CompletionStage<ByteBuffer> openSnapshot(MqttRequest.ReadSnapshot request) {
        scanAll(request.ranges());
        KeySnapshots.Id opened = queue.openSnapshot();
        boolean isComplete = pages.stream().allMatch(page -> page.next == null);
        return respond(out -> writePages(out, isComplete ? null : opened), () -> {
                    queue.snapshots().close(opened);
                    return read(queue, request);
                })
                .whenComplete((response, failure) -> {
                    if (isComplete) {
                        queue.snapshots().close(opened);
                    }
                });
    }

    private CompletionStage<ByteBuffer> continueSnapshot(KeySnapshots.Id id, MqttRequest.ReadSnapshot request) {
        snapshot = id;
        hasSnapshotEnded = !queue.snapshots().renew(id);
        scanAll(request.ranges());
        if (isLost) {
            pages.clear();
            selected.clear();
        } else if (needsLargerPage()) {
            return requestLargerPage();
        }
        return respond(out -> writePages(out, id), () -> read(queue, request));
    }

    private void scanAll(List<Range> ranges) {
        ranges.forEach(range -> scan(range.bindingKey(), range.after()));
    }

    private void scan(String bindingKey, @Nullable String after) {
        KeyFilter filter = new KeyFilter(bindingKey);
        List<MessageId> ids = new ArrayList<>();
        String last = after;
        String key = queue.ceilingKey(last == null ? "" : KeyFilter.successor(last));
        int maxVisited = Math.max(MAX_VISITED_KEYS, visitedKeys + MIN_VISITED_KEYS);
        for (; key != null && visitedKeys < maxVisited; visitedKeys++) {
            String target = filter.seek(key);
            LiveMessage entry = key.equals(target) ? find(key) : null;
            if (entry != null) {
                if (!trySelect(entry)) {
                    break;
                }
                ids.add(entry.id());
            }
            last = key;
            key = target == null ? null : queue.ceilingKey(key.equals(target) ? KeyFilter.successor(key) : target);
        }
        pages.add(new Page(ids, key == null ? null : last));
    }

    private @Nullable LiveMessage find(String key) {
        if (snapshot == null) {
            return queue.find(key);
        }
        isLost |= hasSnapshotEnded && queue.hasChanged(key, snapshot);
        return queue.find(key, snapshot);
    }

    private boolean trySelect(LiveMessage entry) {
        int size = ENTRY_OVERHEAD_BYTES + entry.bytes() - Math.max(0, entry.bodyBytes() - maxBodyBytes);
        if (refusedBytes == 0 && (responseBytes + size > maxBytes || readBytes > MAX_READ_BYTES || count == maxCount)) {
            refusedBytes = size;
        }
        if (refusedBytes != 0) {
            return false;
        }
        selected.put(entry.id(), entry);
        count++;
        responseBytes += size;
        readBytes += entry.bytes();
        return true;
    }

    private boolean needsLargerPage() {
        return count == 0 && maxCount > 0 && refusedBytes > maxBytes;
    }

    private CompletionStage<ByteBuffer> requestLargerPage() {
        return completedFuture(RequestSender.encode(out -> out.putVarint(refusedBytes)));
    }

    /** @param retry repeats the request, if a selected message has left the queue while the read waited */
    private CompletionStage<ByteBuffer> respond(
            Consumer<RecordWriter> content, Supplier<CompletionStage<ByteBuffer>> retry) {
        return queue.read(List.copyOf(selected.values())).thenCompose(found -> {
            if (found.size() < selected.size()) {
                return retry.get();
            }
            found.forEach(copy -> copies.put(copy.id(), copy));
            return completedFuture(RequestSender.encode(out -> {
                out.putVarint(0);
                content.accept(out);
            }));
        });
    }

    private void writePages(RecordWriter out, KeySnapshots.@Nullable Id id) {
        RetainedCodec.writeSnapshot(out, id);
        out.putList(pages, this::writePage);
    }

    private void writePage(RecordWriter out, Page page) {
        List<MessageCopy> content = page.ids.stream()
                .map(id -> Objects.requireNonNull(copies.get(id)))
                .toList();
        RetainedCodec.writePage(out, content, page.next, maxBodyBytes);
    }
}
