package io.leveret.node.control.timeline;

import io.leveret.model.QueueName;
import io.leveret.model.timeline.QueueSet;
import io.leveret.model.timeline.QueueSet.Effect;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Sums up any number of queues for one entry, by vhost, so that each user can be shown their own. Pure. */
final class QueueSets {
    static final int SETS_MAX = 100;
    private static final int NAMES_MAX = 5;

    /** Sets beyond so many have only a count. */
    private static final int NAMING_SETS_MAX = 20;

    private QueueSets() {}

    static List<QueueSet> of(Map<QueueName, Effect> queues) {
        Map<Effect, Map<String, List<String>>> grouped = new EnumMap<>(Effect.class);
        queues.forEach((queue, effect) -> grouped.computeIfAbsent(effect, key -> new TreeMap<>())
                .computeIfAbsent(queue.vhost().value(), key -> new ArrayList<>())
                .add(queue.value()));
        List<QueueSet> sets = new ArrayList<>();
        grouped.forEach((effect, vhosts) -> {
            int rest = 0;
            for (Map.Entry<String, List<String>> vhost : vhosts.entrySet()) {
                List<String> names = vhost.getValue();
                if (sets.size() < SETS_MAX) {
                    int named = sets.size() < NAMING_SETS_MAX ? NAMES_MAX : 0;
                    List<String> first = names.stream().sorted().limit(named).toList();
                    sets.add(new QueueSet(effect.word(), vhost.getKey(), names.size(), first));
                } else {
                    rest += names.size();
                }
            }
            if (rest > 0) {
                sets.add(new QueueSet(effect.word(), "", rest, List.of()));
            }
        });
        return sets;
    }
}
