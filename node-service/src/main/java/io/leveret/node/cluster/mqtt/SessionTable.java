package io.leveret.node.cluster.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.mqtt.SessionKeys;
import io.leveret.node.broker.mqtt.SessionRecord;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.leader.CompactedQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the records and the entries in a session queue. A failover may keep any prefix of the writes that
 * are not yet durable. Owned by the queue's executor.
 */
final class SessionTable {
    /** Also keeps the body of an empty value from being a tombstone. */
    private static final int ENTRY_VERSION = 1;

    private static final int MAX_DELETIONS_PER_TASK = 1024;

    private final CompactedQueue queue;

    SessionTable(CompactedQueue queue) {
        this.queue = queue;
    }

    /** Completes with the record that is current at that moment. */
    CompletionStage<@Nullable SessionRecord> readRecord(String clientId) {
        queue.requireServing();
        LiveMessage entry = queue.find(clientId);
        if (entry == null) {
            return completedFuture(null);
        }
        return queue.read(List.of(entry))
                .thenCompose(copies -> isCurrent(clientId, entry.id())
                        ? completedFuture(
                                SessionRecord.decode(copies.get(0).message().body()))
                        : readRecord(clientId));
    }

    boolean isCurrent(String key, MessageId id) {
        LiveMessage current = queue.find(key);
        return current != null && current.id().equals(id);
    }

    /** Replaces a record, or deletes it if it has nothing to keep. */
    void writeRecord(String clientId, SessionRecord record) {
        if (record.state() == SessionRecord.State.CONNECTED || record.will() != null || record.session() != null) {
            queue.put(clientId, record.encode());
        } else {
            deleteIfPresent(clientId);
        }
    }

    private void deleteIfPresent(String key) {
        if (queue.find(key) != null) {
            queue.delete(key);
        }
    }

    /** Returns the first key of the client's entries, including their intent, that follows the given key. */
    private @Nullable String nextKey(String clientId, String after) {
        String prefix = SessionKeys.will(clientId);
        String key = queue.ceilingKey(after + Character.MIN_VALUE);
        while (key != null && key.startsWith(prefix) && queue.find(key) == null) {
            key = queue.ceilingKey(key + Character.MIN_VALUE);
        }
        return key != null && key.startsWith(prefix) ? key : null;
    }

    boolean hasEntries(String clientId) {
        return nextKey(clientId, SessionKeys.will(clientId)) != null;
    }

    /** The number of entries, and the size of their values. */
    record Usage(int count, long bytes) {
        Usage plus(Usage other) {
            return new Usage(count + other.count, bytes + other.bytes);
        }
    }

    Usage usage(String clientId) {
        int count = 0;
        long bytes = 0;
        for (String key = nextKey(clientId, SessionKeys.intent(clientId)); key != null; key = nextKey(clientId, key)) {
            count++;
            bytes += valueBytes(queue.find(key));
        }
        return new Usage(count, bytes);
    }

    /** Returns by how much the changes would raise the usage. */
    Usage growth(String clientId, EntryChanges changes) {
        int count = 0;
        long bytes = 0;
        for (Map.Entry<String, byte @Nullable []> change : changes.values().entrySet()) {
            byte[] value = change.getValue();
            LiveMessage stored = queue.find(SessionKeys.entry(clientId, change.getKey()));
            count += (value == null ? 0 : 1) - (stored == null ? 0 : 1);
            bytes += (value == null ? 0 : value.length) - valueBytes(stored);
        }
        return new Usage(count, bytes);
    }

    private static long valueBytes(@Nullable LiveMessage entry) {
        return entry == null ? 0 : entry.bodyBytes() - 1;
    }

    /** Applies all changes or none: several are first written as one intent, which {@link #recover} completes. */
    void apply(String clientId, EntryChanges changes) {
        if (changes.values().size() > 1) {
            queue.put(SessionKeys.intent(clientId), encode(changes::write));
        }
        applyIntent(clientId, changes);
    }

    private void applyIntent(String clientId, EntryChanges changes) {
        changes.values().forEach((name, value) -> {
            String key = SessionKeys.entry(clientId, name);
            if (value == null) {
                deleteIfPresent(key);
            } else {
                queue.put(key, encode(out -> out.putRaw(value, 0, value.length)));
            }
        });
        deleteIfPresent(SessionKeys.intent(clientId));
    }

    /** Completes the changes that a failover has interrupted. The client id must have no connection. */
    CompletionStage<Void> recover(String clientId) {
        LiveMessage intent = queue.find(SessionKeys.intent(clientId));
        return intent == null
                ? completedFuture(null)
                : queue.read(List.of(intent))
                        .thenAccept(copies -> copies.forEach(
                                copy -> applyIntent(clientId, EntryChanges.read(decode(copy.message())))));
    }

    /**
     * Deletes the entries, without waiting for the last deletions to be durable. The record must already show that they
     * are obsolete.
     *
     * @param fence called before each step; throws to end the deletion
     */
    CompletionStage<Void> clear(String clientId, Runnable fence) {
        return clear(clientId, SessionKeys.will(clientId), fence);
    }

    private CompletionStage<Void> clear(String clientId, String after, Runnable fence) {
        fence.run();
        int count = 0;
        for (String key = nextKey(clientId, after); key != null; key = nextKey(clientId, key)) {
            CompletionStage<Void> deleted = queue.delete(key);
            if (++count == MAX_DELETIONS_PER_TASK) {
                String last = key;
                return deleted.thenCompose(ignored -> clear(clientId, last, fence));
            }
        }
        return completedFuture(null);
    }

    /** Reads the entries whose names follow the given one. The page is the last unless it is full. */
    CompletionStage<EntryChanges> readEntries(String clientId, String afterName) {
        queue.requireServing();
        List<LiveMessage> entries = new ArrayList<>();
        long bytes = 0;
        String key = nextKey(
                clientId, afterName.isEmpty() ? SessionKeys.intent(clientId) : SessionKeys.entry(clientId, afterName));
        for (; key != null && bytes < EntryChanges.MAX_BYTES; key = nextKey(clientId, key)) {
            LiveMessage entry = Objects.requireNonNull(queue.find(key));
            entries.add(entry);
            bytes += valueBytes(entry) + EntryChanges.ENTRY_OVERHEAD_BYTES;
        }
        int prefixLength = SessionKeys.will(clientId).length();
        return queue.read(entries).thenApply(copies -> {
            if (copies.size() < entries.size()) {
                throw new QueueUnavailableException("the session has changed");
            }
            EntryChanges page = new EntryChanges();
            for (MessageCopy copy : copies) {
                RecordReader in = decode(copy.message());
                page.put(copy.message().routingKey().substring(prefixLength), in.getRaw((int) in.remaining()));
            }
            return page;
        });
    }

    private static byte[] encode(Consumer<RecordWriter> content) {
        RecordWriter out = new RecordWriter();
        out.putByte(ENTRY_VERSION);
        content.accept(out);
        return out.toByteArray();
    }

    private static RecordReader decode(Message message) {
        RecordReader in = new RecordReader(message.body());
        in.expectVersion("MQTT session entry version", ENTRY_VERSION);
        return in;
    }
}
