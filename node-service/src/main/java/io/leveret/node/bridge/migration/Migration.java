package io.leveret.node.bridge.migration;

import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A migration that is under way. The metadata of the cluster have it as a global parameter, which no list and no export
 * shows, because it has passwords.
 *
 * @param source the address of the other cluster's HTTP API, with user and password
 * @param brokers AMQP addresses of its nodes, without a vhost
 * @param isBack whether messages go back to the other cluster
 * @param draining patterns of the queues whose messages are all taken now
 * @param startedAtMillis since 1970
 * @param held parameters of the other cluster that are added when the migration is finished, with the members of a
 *     definitions file: shovels and federation upstreams would otherwise work in both clusters at a time
 */
public record Migration(
        String source,
        List<String> brokers,
        boolean isBack,
        List<String> draining,
        long startedAtMillis,
        List<Map<String, Object>> held) {
    /** The name of the global parameter. */
    public static final String PARAMETER = "leveret-migration";

    private static final String SOURCE = "source";
    private static final String BROKERS = "brokers";
    private static final String IS_BACK = "back";
    private static final String DRAINING = "draining";
    private static final String STARTED_AT = "started-at";
    private static final String HELD = "held";

    /** The migration of this cluster; null when there is none. */
    public static @Nullable Migration of(DefinitionsImage image) {
        if (!(image.globalParameters().get(PARAMETER) instanceof Map<?, ?> value)) {
            return null;
        }
        List<Map<String, Object>> held = new ArrayList<>();
        for (Object each : list(value, HELD)) {
            Map<String, Object> parameter = new LinkedHashMap<>();
            ((Map<?, ?>) each).forEach((key, member) -> parameter.put(String.valueOf(key), member));
            held.add(parameter);
        }
        return new Migration(
                String.valueOf(value.get(SOURCE)),
                texts(value, BROKERS),
                Boolean.TRUE.equals(value.get(IS_BACK)),
                texts(value, DRAINING),
                value.get(STARTED_AT) instanceof Number millis ? millis.longValue() : 0,
                held);
    }

    private static List<?> list(Map<?, ?> value, String member) {
        return value.get(member) instanceof List<?> list ? list : List.of();
    }

    private static List<String> texts(Map<?, ?> value, String member) {
        return list(value, member).stream().map(String::valueOf).toList();
    }

    /** The value of the global parameter. */
    public Object toValue() {
        return Map.of(
                SOURCE, source,
                BROKERS, brokers,
                IS_BACK, isBack,
                DRAINING, draining,
                STARTED_AT, startedAtMillis,
                HELD, held);
    }

    /** All messages of matching queues are taken, too. */
    public Migration draining(String pattern) {
        List<String> patterns = new ArrayList<>(draining);
        if (!patterns.contains(pattern)) {
            patterns.add(pattern);
        }
        return new Migration(source, brokers, isBack, List.copyOf(patterns), startedAtMillis, held);
    }

    /** Messages go the other way from now on, first only on demand. */
    public Migration turned(boolean isBackNow) {
        return new Migration(source, brokers, isBackNow, List.of(), startedAtMillis, held);
    }

    /** Without addresses, because those have passwords. */
    @Override
    public String toString() {
        return "Migration[back=" + isBack + ", draining=" + draining + "]";
    }
}
