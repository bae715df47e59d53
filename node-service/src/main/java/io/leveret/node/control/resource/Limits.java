package io.leveret.node.control.resource;

import io.leveret.model.definition.ErlangText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The limits of vhosts and users as values of parameters: a whole number for each name, negative for no limit. Pure. */
public final class Limits {
    /** The limits that a vhost may have. */
    public static final Set<String> VHOST_LIMIT_NAMES = Set.of("max-connections", "max-queues");

    /** The limits that a user may have. */
    public static final Set<String> USER_LIMIT_NAMES = Set.of("max-connections", "max-channels");

    private Limits() {}

    /** What is wrong with the limits of a vhost, one sentence for each fault. */
    public static List<String> validate(String parameter, @Nullable Object limits) {
        if (!parameter.equals("limits")) {
            return List.of("the limits of a vhost are the parameter 'limits', so '" + parameter + "' has no effect");
        }
        if (!(limits instanceof Map<?, ?> map)) {
            return List.of("limits must be an object such as {\"max-queues\": 100}, and are " + ErlangText.of(limits));
        }
        return validate(VHOST_LIMIT_NAMES, map);
    }

    /** What is wrong with limits that may have these names. */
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

    /** The limits to show. What is higher than an {@code int} is as good as its highest value. */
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
