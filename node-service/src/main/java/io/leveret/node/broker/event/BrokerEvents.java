package io.leveret.node.broker.event;

import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.PredeclaredExchanges;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.RecentItems;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Publishes events as bodiless messages with their fields as headers: see docs/reference/events.md. Thread-safe. */
public final class BrokerEvents {
    private static final int PERSISTENT = 2;
    private static final byte[] NO_BODY = {};
    private static final long WATCH_DURATION_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int MAX_RECENT_BYTES = 2 << 20;

    private final Definitions definitions;
    private final NodeClock clock;
    private final Consumer<Message> publisher;
    private final RecentItems<Message> recentEvents = new RecentItems<>(MAX_RECENT_BYTES, Message::memoryBytes);
    private volatile long watchEndNanos;

    /** @param publisher receives the messages, and must not block */
    public BrokerEvents(Definitions definitions, NodeClock clock, Consumer<Message> publisher) {
        this.definitions = definitions;
        this.clock = clock;
        this.publisher = publisher;
        this.watchEndNanos = clock.nanoTime();
    }

    /** Returns this node's recent events, and keeps collecting them for 30 seconds. Readers must keep polling. */
    public RecentItems<Message> watch() {
        watchEndNanos = clock.nanoTime() + WATCH_DURATION_NANOS;
        return recentEvents;
    }

    private boolean isWatched() {
        return watchEndNanos - clock.nanoTime() > 0;
    }

    /** Returns whether events are being polled, or the event exchange has bindings. Check before building an event. */
    public boolean hasSubscribers() {
        return isWatched()
                || !definitions
                        .image()
                        .bindingsFrom(PredeclaredExchanges.EVENTS)
                        .isEmpty();
    }

    /** Publishes an event that has just happened. Its kind, such as {@code queue.created}, is the routing key. */
    public void publish(String kind, Map<String, ?> fields) {
        long now = clock.currentTimeMillis();
        Map<String, Object> headers = new LinkedHashMap<>(fields);
        headers.put("timestamp_in_ms", now);
        byte[] properties = MessageProperties.builder()
                .headers(headers)
                .deliveryMode(PERSISTENT)
                .timestamp(now / 1000)
                .toBytes();
        Message event = new Message(PredeclaredExchanges.EVENTS.value(), kind, properties, NO_BODY, false);
        if (isWatched()) {
            recentEvents.add(event);
        }
        publisher.accept(event);
    }
}
