package io.leveret.model.timeline;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A timeline event that concerns one node of the cluster. */
public enum ClusterEvent {
    JOINED(Severity.INFO, "node %s joined the cluster"),
    STOPPING(Severity.INFO, "node %s is shutting down"),
    DOWN(Severity.ERROR, "node %s went down"),
    RETURNED(Severity.INFO, "node %s returned"),
    WIPED(Severity.ERROR, "node %s returned with an empty data directory"),
    RESTARTED(Severity.WARNING, "node %s restarted"),
    REMOVED(Severity.WARNING, "node %s left the cluster"),
    MEMORY_ALARM(Severity.ERROR, "memory alarm on %s"),
    MEMORY_CLEARED(Severity.INFO, "memory alarm on %s cleared"),
    DISK_ALARM(Severity.ERROR, "disk alarm on %s"),
    DISK_CLEARED(Severity.INFO, "disk alarm on %s cleared"),
    SUSPENDED(Severity.ERROR, "node %s is suspended, because its disk hangs"),
    RESUMED(Severity.INFO, "the disk of node %s responds again"),
    FAILOVER(Severity.WARNING, "failover from %s"),
    RECOVERY(Severity.INFO, "recovery on %s"),
    HANDOVER(Severity.INFO, "handover from %s"),
    SYNC(Severity.INFO, "mirrors on %s"),
    MERGE(Severity.INFO, "merge from %s"),
    EVICTION(Severity.WARNING, "eviction of the mirrors on %s"),
    LOSS(Severity.ERROR, "loss of the replicas on %s"),
    PARTITIONED(Severity.ERROR, "node %s has a broken link");

    /** The reason of a {@link #DOWN} that is not a failure. */
    public static final String PLANNED_STOP = "It stopped as planned.";

    private final Severity severity;
    private final String template;

    ClusterEvent(Severity severity, String template) {
        this.severity = severity;
        this.template = template;
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Formats an event for display. {@code eventName} may name an event from a later release. */
    static String format(String eventName, String node) {
        return find(eventName)
                .map(event -> event.template.replace("%s", node))
                .orElse("node " + node + ": " + eventName);
    }

    static Severity severityOf(String eventName) {
        return find(eventName).map(event -> event.severity).orElse(Severity.INFO);
    }

    private static Optional<ClusterEvent> find(String eventName) {
        return Stream.of(values())
                .filter(event -> event.word().equals(eventName))
                .findAny();
    }
}
