package io.leveret.node.mqtt;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.mqtt.RetainedPage;
import io.leveret.node.broker.mqtt.RetainedReader.Range;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The retained messages that one subscription is still due, in key order. Deterministic; not thread-safe. Holds at most
 * a page, and the overrides for which the caller has reserved memory.
 */
final class RetainedCursor {
    private static final int VERSION = 1;
    /** A tree node and an entry. */
    private static final int ENTRY_OVERHEAD_BYTES = 96;

    private final TopicSubscription subscription;
    private final NavigableMap<String, RetainedPage.Entry> unsent = new TreeMap<>();
    private int queueQos;
    private boolean isEnded;
    private String sentUpTo;
    /** Null once the last page has been read. */
    private @Nullable String readUpTo;
    /** Its key in the session's state, or null if it is not stored. */
    private @Nullable String stateKey;

    RetainedCursor(TopicSubscription subscription, String after) {
        this.subscription = subscription;
        this.queueQos = Math.min(1, subscription.qos());
        this.sentUpTo = after;
        this.readUpTo = after;
    }

    TopicSubscription subscription() {
        return subscription;
    }

    /** Returns the QoS of the session's queue to which the filter is bound at the instant. */
    int queueQos() {
        return queueQos;
    }

    void setQueueQos(int qos) {
        queueQos = qos;
    }

    /** Whether its messages may count towards the client's receive maximum. */
    boolean needsSlots() {
        return subscription.qos() > 0;
    }

    @Nullable
    String stateKey() {
        return stateKey;
    }

    void setStateKey(String key) {
        stateKey = key;
    }

    boolean needsPage() {
        return !isEnded && readUpTo != null && !hasNext();
    }

    Range nextRange() {
        return new Range(subscription.filterKey(), Objects.requireNonNull(readUpTo));
    }

    void onPage(RetainedPage page) {
        if (!isEnded) {
            page.entries().forEach(entry -> unsent.putIfAbsent(entry.message().routingKey(), entry));
            readUpTo = page.next();
        }
    }

    /** Returns how much more memory the cursor needs for an {@link #override}. */
    int growthFor(Message message) {
        RetainedPage.Entry previous = unsent.get(message.routingKey());
        return previous == null
                ? ENTRY_OVERHEAD_BYTES + message.memoryBytes()
                : Math.max(0, message.memoryBytes() - previous.message().memoryBytes());
    }

    /** Replaces the stored message of a topic, whether that has been read or not. An empty body deletes it. */
    void override(Message message) {
        if (isBefore(message.routingKey())) {
            unsent.put(message.routingKey(), new RetainedPage.Entry(message, message.body().length, null));
        }
    }

    /** Whether the cursor has yet to reach a key. */
    boolean isBefore(String routingKey) {
        return !isEnded && routingKey.compareTo(sentUpTo) > 0;
    }

    boolean hasNext() {
        return !unsent.isEmpty() && (readUpTo == null || unsent.firstKey().compareTo(readUpTo) <= 0);
    }

    /** Removes the next message, which is a deletion if its body is empty. */
    RetainedPage.Entry next() {
        sentUpTo = unsent.firstKey();
        return unsent.pollFirstEntry().getValue();
    }

    boolean isExhausted() {
        return readUpTo == null && unsent.isEmpty();
    }

    /** Drops what has not been sent, so that it can be read at another instant. */
    void rewind() {
        unsent.clear();
        readUpTo = sentUpTo;
    }

    void end() {
        isEnded = true;
        unsent.clear();
    }

    boolean isEnded() {
        return isEnded;
    }

    /** Encodes the keys that remain. */
    byte[] encode() {
        RecordWriter out = new RecordWriter();
        out.putByte(VERSION);
        out.putText(subscription.filterKey());
        out.putText(sentUpTo);
        return out.toByteArray();
    }

    static Range decode(byte[] bytes) {
        RecordReader in = new RecordReader(bytes);
        in.expectVersion("retained cursor version", VERSION);
        return new Range(in.getText(), in.getText());
    }
}
