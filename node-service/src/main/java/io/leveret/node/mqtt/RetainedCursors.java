package io.leveret.node.mqtt;

import io.leveret.node.broker.mqtt.RetainedReader.Range;
import io.leveret.node.broker.mqtt.SessionState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The unfinished cursors of a connection, which a persistent session stores for its next one. Used on the connection's
 * event loop. A filter has only the cursors of its latest batch.
 */
final class RetainedCursors {
    private static final String STATE_PREFIX = "r";

    private final SessionState state;
    private final Map<String, List<RetainedCursor>> byFilter = new HashMap<>();
    private long lastNumber;

    RetainedCursors(SessionState state) {
        this.state = state;
    }

    /** Returns what earlier connections have left for {@link #restore}. */
    static Map<String, byte[]> takeStored(SessionState state) {
        return state.takeRestored(STATE_PREFIX);
    }

    /** Adds and returns the stored cursors, and deletes those whose subscription has ended. */
    List<RetainedCursor> restore(Map<String, byte[]> stored, SubscriptionTable subscriptions) {
        List<RetainedCursor> restored = new ArrayList<>();
        stored.forEach((key, value) -> {
            lastNumber = Math.max(lastNumber, Long.parseLong(key.substring(STATE_PREFIX.length())));
            Range range = RetainedCursor.decode(value);
            TopicSubscription subscription = subscriptions.get(range.bindingKey());
            if (subscription == null) {
                state.update(key, null);
            } else {
                RetainedCursor cursor = new RetainedCursor(subscription, range.after());
                cursor.setStateKey(key);
                index(cursor);
                restored.add(cursor);
            }
        });
        return restored;
    }

    /**
     * Ends the cursors of the filters, and adds their successors. Completes when those are stored, or the store has
     * refused them: this connection can serve them regardless.
     */
    CompletionStage<?> replace(List<String> filterKeys, List<RetainedCursor> successors) {
        List<RetainedCursor> previous = new ArrayList<>();
        filterKeys.forEach(key -> previous.addAll(of(key)));
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (RetainedCursor cursor : successors) {
            index(cursor);
            if (state.isDurable()) {
                String key = STATE_PREFIX + ++lastNumber;
                cursor.setStateKey(key);
                writes.add(state.update(key, cursor.encode()).toCompletableFuture());
            }
        }
        previous.forEach(this::end);
        return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)).exceptionally(error -> null);
    }

    private void index(RetainedCursor cursor) {
        byFilter.computeIfAbsent(cursor.subscription().key(), key -> new ArrayList<>(1))
                .add(cursor);
    }

    List<RetainedCursor> of(String filterKey) {
        return byFilter.getOrDefault(filterKey, List.of());
    }

    /** Stores a cursor's progress, or ends it if nothing remains. */
    void onSent(RetainedCursor cursor) {
        String key = cursor.stateKey();
        if (cursor.isExhausted()) {
            end(cursor);
        } else if (key != null) {
            state.update(key, cursor.encode());
        }
    }

    void end(RetainedCursor cursor) {
        if (cursor.isEnded()) {
            return;
        }
        cursor.end();
        byFilter.computeIfPresent(cursor.subscription().key(), (filterKey, cursors) -> {
            cursors.remove(cursor);
            return cursors.isEmpty() ? null : cursors;
        });
        String key = cursor.stateKey();
        if (key != null) {
            state.update(key, null);
        }
    }
}
