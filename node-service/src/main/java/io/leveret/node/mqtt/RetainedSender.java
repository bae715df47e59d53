package io.leveret.node.mqtt;

import io.leveret.node.broker.mqtt.RetainedPage;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends the retained messages for a connection's new subscriptions. Used on the connection's event loop. */
final class RetainedSender {
    private static final int MAX_IN_FLIGHT = 1_024;

    private final SessionContext session;
    private final PublishWriter writer;
    private final Runnable onProgress;
    private final Map<String, Cursor> cursors = new LinkedHashMap<>(2);
    private boolean isReading;
    private boolean hasNewCursor;

    private static final class Cursor {
        private final TopicSubscription subscription;
        private @Nullable String after;

        Cursor(TopicSubscription subscription) {
            this.subscription = subscription;
        }
    }

    /** Subscriptions that are bound together. Live messages must be paused from its creation until the SUBACKs. */
    final class Batch {
        private final List<TopicSubscription> subscriptions = new ArrayList<>();

        /**
         * Adds a subscription that is due its retained messages.
         *
         * @param previous the subscription that it replaces, if any
         */
        void add(TopicSubscription subscription, @Nullable TopicSubscription previous) {
            subscriptions.add(subscription);
        }

        /** The step before the bindings. May suspend the channel. */
        void beforeBinding() {}

        /** The last step before the SUBACKs. May suspend the channel. */
        void afterBinding() {
            subscriptions.forEach(subscription -> cursors.put(subscription.key(), new Cursor(subscription)));
            hasNewCursor |= !subscriptions.isEmpty();
        }
    }

    RetainedSender(SessionContext session, PublishWriter writer, Runnable onProgress) {
        this.session = session;
        this.writer = writer;
        this.onProgress = onProgress;
    }

    Batch newBatch() {
        return new Batch();
    }

    /** Whether live messages must wait, so that no retained message follows a newer one of its topic. */
    boolean isHolding() {
        return !cursors.isEmpty();
    }

    void onUnsubscribed(TopicSubscription subscription) {
        cursors.remove(subscription.key());
    }

    /** Sends whatever the socket and the free slots of the receive maximum allow. */
    void advance(int freeSlots) {
        if (cursors.isEmpty() || isReading || !session.connection().sendBuffer().isWritable()) {
            return;
        }
        Cursor cursor = cursors.values().iterator().next();
        int maxCount = cursor.subscription.qos() == 0
                ? MAX_IN_FLIGHT
                : Math.min(freeSlots, MAX_IN_FLIGHT - writer.inFlightCount());
        if (maxCount > 0) {
            boolean awaitsPublishes = hasNewCursor;
            hasNewCursor = false;
            isReading = true;
            SerialExecutor executor = session.connection().executor();
            session.ownership()
                    .readRetained(cursor.subscription.filterKey(), cursor.after, maxCount, awaitsPublishes)
                    .whenComplete((page, error) -> executor.run(() -> {
                        isReading = false;
                        if (error == null) {
                            onPage(cursor, page);
                            executor.execute(onProgress);
                        } else if (session.isOpen()) {
                            session.fail(MqttException.of(error));
                        }
                    }));
        }
    }

    private void onPage(Cursor cursor, RetainedPage page) {
        String key = cursor.subscription.key();
        if (cursors.get(key) == cursor) {
            page.entries().forEach(entry -> writer.writeRetained(entry, cursor.subscription));
            cursor.after = page.next();
            if (cursor.after == null) {
                cursors.remove(key);
            }
        }
    }

    void close() {
        cursors.clear();
    }
}
