package io.leveret.system.routing;

import com.rabbitmq.client.BuiltinExchangeType;
import java.util.List;

/** A queue's binding. A binding to the default exchange stands for the declaration of the queue. */
record Binding(Exchange exchange, String queue, String key) {
    boolean matches(Route route) {
        if (route.exchange() != exchange) {
            return false;
        }
        if (exchange.type == BuiltinExchangeType.TOPIC) {
            return matches(List.of(key.split("\\.")), List.of(route.key().split("\\.")));
        }
        return exchange.type == BuiltinExchangeType.FANOUT || key.equals(route.key());
    }

    private static boolean matches(List<String> pattern, List<String> words) {
        if (pattern.isEmpty()) {
            return words.isEmpty();
        }
        String first = pattern.get(0);
        if (first.equals("#")) {
            return matches(tail(pattern), words) || (!words.isEmpty() && matches(pattern, tail(words)));
        }
        return !words.isEmpty()
                && (first.equals("*") || first.equals(words.get(0)))
                && matches(tail(pattern), tail(words));
    }

    private static List<String> tail(List<String> words) {
        return words.subList(1, words.size());
    }
}
