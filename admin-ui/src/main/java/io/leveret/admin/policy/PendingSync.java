package io.leveret.admin.policy;

import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.view.PolicyView;
import io.leveret.model.view.QueueView;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** The number of a policy's queues that need a manual sync. {@code policy} is empty for an operator policy. */
public record PendingSync(String vhost, String policy, long queues) {
    private static final int MAX_ENTRIES = 10;

    /** Returns the policies with the most queues awaiting synchronisation. */
    static List<PendingSync> of(List<QueueSafety> groups, List<PolicyView> policies) {
        Set<List<String>> mirroring = policies.stream()
                .filter(policy -> policy.definition().containsKey(PolicyKey.HA_MODE.key()))
                .map(policy -> List.of(policy.vhost(), policy.name()))
                .collect(Collectors.toSet());
        return groups.stream()
                .filter(QueueSafety::needsSync)
                .collect(Collectors.groupingBy(
                        group -> List.of(group.queue().vhost(), responsiblePolicy(group.queue(), mirroring)),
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

    /** Returns the policy that mirrors the queue, which may be an inherited one, or else the top policy. */
    private static String responsiblePolicy(QueueView queue, Set<List<String>> mirroring) {
        return queue.policies().stream()
                .filter(name -> mirroring.contains(List.of(queue.vhost(), name)))
                .findFirst()
                .orElse(Objects.requireNonNullElse(queue.policy(), ""));
    }

    public String title() {
        return Formats.qualified(policy.isEmpty() ? "An operator policy" : "Policy " + policy, vhost)
                + " leaves mirrors of " + Formats.count(queues, "queue") + " unsynchronised";
    }
}
