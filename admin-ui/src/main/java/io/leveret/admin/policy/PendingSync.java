package io.leveret.admin.policy;

import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.web.text.Formats;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** The number of a policy's queues that need a manual sync. {@code policy} is empty for an operator policy. */
public record PendingSync(String vhost, String policy, long queues) {
    private static final int MAX_ENTRIES = 10;

    /** Returns the policies with the most queues awaiting synchronisation. */
    static List<PendingSync> of(List<QueueSafety> groups) {
        return groups.stream()
                .filter(QueueSafety::needsSync)
                .collect(Collectors.groupingBy(
                        group -> List.of(
                                group.queue().vhost(),
                                Objects.requireNonNullElse(group.queue().policy(), "")),
                        Collectors.summingLong(QueueSafety::count)))
                .entrySet()
                .stream()
                .map(entry ->
                        new PendingSync(entry.getKey().get(0), entry.getKey().get(1), entry.getValue()))
                .sorted(Comparator.comparingLong(PendingSync::queues)
                        .reversed()
                        .thenComparing(PendingSync::vhost)
                        .thenComparing(PendingSync::policy))
                .limit(MAX_ENTRIES)
                .toList();
    }

    public String title() {
        return Formats.qualified(policy.isEmpty() ? "An operator policy" : "Policy " + policy, vhost)
                + " leaves mirrors of " + Formats.count(queues, "queue") + " unsynchronised";
    }
}
