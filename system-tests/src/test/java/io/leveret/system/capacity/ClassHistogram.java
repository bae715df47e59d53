package io.leveret.system.capacity;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The live objects of a process. They are counted in the pause of a full collection, so unlike a {@link Footprint} they
 * include nothing that was allocated since.
 *
 * @param objects their number, by class name
 */
public record ClassHistogram(Map<String, Long> objects, long bytes) {
    /**
     * Bounded caches. The routes of the last messages name queues. The rates of what a sample has seen stay for five
     * minutes, and a slower run has more samples. The results of the last 50,000 permission checks stay, and so do
     * the nonces of the last two minutes' control requests.
     */
    private static final String REMEMBERED =
            "io.leveret.(model.QueueName|node.metrics.(MetricSampleStore.+|Series)|node.broker.auth.Permissions.DecisionKey"
                    + "|node.control.http.RequestGuard.SeenNonce)";

    /**
     * The timeline and the discard log outlive the queues that they name. Each key is the entry of such a bounded log, and
     * its value matches the classes of which an entry holds one object.
     */
    private static final Map<String, String> LOG_ENTRIES = Map.of(
            "io.leveret.node.control.timeline.TimelineLog$StoredEntry",
            "io.leveret.(model.timeline.TimelineEntry.*|node.control.timeline.TimelineLog.(StoredEntry|Group))",
            "io.leveret.node.broker.discard.DiscardTable$Slot",
            "io.leveret.(model.view.DiscardCause|node.broker.discard.(DiscardRecord.*|DiscardTable.Slot))");

    public static ClassHistogram of(long pid) throws Exception {
        Map<String, Long> objects = new HashMap<>();
        long bytes = 0;
        for (String line : Footprint.run("jcmd", String.valueOf(pid), "GC.class_histogram")
                .lines()
                .toList()) {
            String[] words = line.strip().split("\\s+", -1);
            if (words.length > 3 && words[0].matches("\\d+:")) {
                objects.merge(words[3], Long.parseLong(words[1]), Long::sum);
                bytes += Long.parseLong(words[2]);
            }
        }
        if (objects.isEmpty()) {
            throw new IllegalStateException("jcmd printed no histogram of process " + pid);
        }
        return new ClassHistogram(objects, bytes);
    }

    /** The classes that have gained more objects than allowed, with their growth. */
    Map<String, Long> grownSince(ClassHistogram before, long allowed) {
        Map<String, Long> grown = new TreeMap<>(objects);
        grown.replaceAll((name, count) -> count - before.objects.getOrDefault(name, 0L));
        grown.values().removeIf(growth -> growth <= allowed);
        return grown;
    }

    /** Like {@link #grownSince}, but only Leveret's own classes, without the objects of its bounded caches and logs. */
    Map<String, Long> leakedSince(ClassHistogram before, long allowed) {
        Map<String, Long> grown = grownSince(before, allowed);
        grown.keySet().removeIf(name -> !name.startsWith("io.leveret.") || name.matches(REMEMBERED));
        LOG_ENTRIES.forEach((entry, parts) -> {
            long entries = objects.getOrDefault(entry, 0L) - before.objects.getOrDefault(entry, 0L);
            grown.entrySet()
                    .removeIf(growth -> growth.getKey().matches(parts) && growth.getValue() - entries <= allowed);
        });
        return grown;
    }
}
