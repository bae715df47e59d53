package io.leveret.node.broker.event;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Collects the events of one change. Not thread-safe. */
final class EventCollector {
    private static final String AUTHOR_FIELD = "user_who_performed_action";

    private final String author;
    private final List<BrokerEvent> events = new ArrayList<>();

    EventCollector(String author) {
        this.author = author;
    }

    List<BrokerEvent> events() {
        return events;
    }

    void add(String kind, Map<String, ?> fields) {
        Map<String, Object> allFields = new LinkedHashMap<>(fields);
        allFields.put(AUTHOR_FIELD, author);
        events.add(new BrokerEvent(kind, allFields));
    }

    /**
     * Compares two states of a collection. Calls {@code onSet} with the old and new state of each added or changed
     * element, and {@code onCleared} for each removed one.
     */
    static <K, T> void compare(
            Collection<T> before,
            Collection<T> after,
            Function<T, K> keyOf,
            BiConsumer<@Nullable T, T> onSet,
            Consumer<T> onCleared) {
        Map<K, T> unmatched = new HashMap<>();
        before.forEach(element -> unmatched.put(keyOf.apply(element), element));
        for (T element : after) {
            T previous = unmatched.remove(keyOf.apply(element));
            if (!Objects.equals(previous, element)) {
                onSet.accept(previous, element);
            }
        }
        before.stream()
                .filter(element -> unmatched.containsKey(keyOf.apply(element)))
                .forEach(onCleared);
    }
}
