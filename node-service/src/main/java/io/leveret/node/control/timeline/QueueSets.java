package io.leveret.node.control.timeline;

import io.leveret.model.QueueName;
import io.leveret.model.timeline.QueueSet;
import io.leveret.model.timeline.QueueSet.Effect;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Groups the queues affected by a timeline event by vhost, so that they can be filtered per user. Deterministic. */
final class QueueSets {
    static final int MAX_SETS = 100;
    private static final int MAX_NAMES = 5;

    /** Only this many queue groups per event include sample queue names. The rest have only a count. */
    private static final int MAX_SETS_WITH_NAMES = 20;

    private QueueSets() {}

    static List<QueueSet> summarise(Map<QueueName, Effect> queues) {
        Map<Effect, Map<String, List<String>>> grouped = new EnumMap<>(Effect.class);
        queues.forEach((queue, effect) -> grouped.computeIfAbsent(effect, key -> new TreeMap<>())
                .computeIfAbsent(queue.vhost().value(), key -> new ArrayList<>())
                .add(queue.value()));
        List<QueueSet> sets = new ArrayList<>();
        grouped.forEach((effect, vhosts) -> {
            int overflowCount = 0;
            for (Map.Entry<String, List<String>> vhost : vhosts.entrySet()) {
                List<String> names = vhost.getValue();
                if (sets.size() < MAX_SETS) {
                    int nameLimit = sets.size() < MAX_SETS_WITH_NAMES ? MAX_NAMES : 0;
                    List<String> sampleNames =
                            names.stream().sorted().limit(nameLimit).toList();
                    sets.add(new QueueSet(effect.word(), vhost.getKey(), names.size(), sampleNames));
                } else {
                    overflowCount += names.size();
                }
            }
            if (overflowCount > 0) {
                sets.add(new QueueSet(effect.word(), "", overflowCount, List.of()));
            }
        });
        return sets;
    }
}
