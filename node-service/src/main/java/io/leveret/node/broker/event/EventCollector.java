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

/** Collects the events of one change. One thread. */
final class EventCollector {
    private static final String AUTHOR = "user_who_performed_action";

    private final String author;
    private final List<BrokerEvent> events = new ArrayList<>();

    EventCollector(String author) {
        this.author = author;
    }

    List<BrokerEvent> all() {
        return events;
    }

    void add(String kind, Map<String, ?> fields) {
        Map<String, Object> all = new LinkedHashMap<>(fields);
        all.put(AUTHOR, author);
        events.add(new BrokerEvent(kind, all));
    }

    /**
     * Compares two states of a collection.
     *
     * @param set gets each element that is new or has changed, with its earlier state
     * @param cleared gets each element that is gone
     */
    static <K, T> void compare(
            Collection<T> before,
            Collection<T> after,
            Function<T, K> key,
            BiConsumer<@Nullable T, T> set,
            Consumer<T> cleared) {
        Map<K, T> left = new HashMap<>();
        before.forEach(each -> left.put(key.apply(each), each));
        for (T each : after) {
            T earlier = left.remove(key.apply(each));
            if (!Objects.equals(earlier, each)) {
                set.accept(earlier, each);
            }
        }
        before.stream().filter(each -> left.containsKey(key.apply(each))).forEach(cleared);
    }
}
