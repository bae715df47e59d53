package io.leveret.node.control.resource;

import io.leveret.model.definition.ErlangText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Validates vhost and user limits, which map names to integers. A negative value means unlimited. Deterministic. */
public final class Limits {
    public static final Set<String> VHOST_LIMIT_NAMES = Set.of("max-connections", "max-queues");

    public static final Set<String> USER_LIMIT_NAMES = Set.of("max-connections", "max-channels");

    private Limits() {}

    /** Validates a vhost's limits parameter, and returns one message per error. */
    public static List<String> validate(String parameter, @Nullable Object limits) {
        if (!parameter.equals("limits")) {
            return List.of("the limits of a vhost are the parameter 'limits', so '" + parameter + "' has no effect");
        }
        if (!(limits instanceof Map<?, ?> map)) {
            return List.of("limits must be an object such as {\"max-queues\": 100}, and are " + ErlangText.of(limits));
        }
        return validate(VHOST_LIMIT_NAMES, map);
    }

    /** Validates limits against the allowed names, and returns one message per error. */
    public static List<String> validate(Set<String> allowedNames, Map<?, ?> map) {
        List<String> errors = new ArrayList<>();
        new TreeMap<Object, @Nullable Object>(map).forEach((name, value) -> {
            if (!allowedNames.contains(String.valueOf(name))) {
                errors.add("Unrecognised terms [{" + ErlangText.of(name) + "," + ErlangText.of(value) + "}] in limits");
            } else if (!isLimit(value)) {
                errors.add(name + " should be a number, actually was " + ErlangText.of(value));
            }
        });
        return errors;
    }

    static boolean isLimit(@Nullable Object value) {
        return value instanceof Integer || value instanceof Long;
    }

    /** Converts limits for display, clamping each value to the {@code int} range. */
    public static Map<String, Integer> toView(Map<?, ?> limits) {
        Map<String, Integer> view = new TreeMap<>();
        limits.forEach((name, value) -> {
            if (value instanceof Number number) {
                long limit = Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, number.longValue()));
                view.put(String.valueOf(name), (int) limit);
            }
        });
        return view;
    }
}
