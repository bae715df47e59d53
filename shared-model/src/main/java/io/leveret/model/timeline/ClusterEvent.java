package io.leveret.model.timeline;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A timeline event that concerns one node of the cluster. */
public enum ClusterEvent {
    JOINED(Severity.INFO, "Node %s joined the cluster"),
    STOPPING(Severity.INFO, "Node %s is shutting down"),
    DOWN(Severity.ERROR, "Node %s went down"),
    RETURNED(Severity.INFO, "Node %s returned"),
    WIPED(Severity.ERROR, "Node %s returned with an empty data directory"),
    RESTARTED(Severity.WARNING, "Node %s restarted"),
    REMOVED(Severity.WARNING, "Node %s left the cluster"),
    MEMORY_ALARM(Severity.ERROR, "Node %s raised a memory alarm"),
    MEMORY_CLEARED(Severity.INFO, "Node %s cleared its memory alarm"),
    DISK_ALARM(Severity.ERROR, "Node %s raised a disk alarm"),
    DISK_CLEARED(Severity.INFO, "Node %s cleared its disk alarm"),
    SUSPENDED(Severity.ERROR, "Node %s is suspended, because its disk hangs"),
    RESUMED(Severity.INFO, "The disk of node %s responds again"),
    FAILOVER(Severity.WARNING, "Queues lost their leader on node %s"),
    RECOVERY(Severity.INFO, "Queues got a leader again on node %s"),
    HANDOVER(Severity.INFO, "Node %s handed over leaders"),
    SYNC(Severity.INFO, "Mirrors on node %s caught up"),
    MERGE(Severity.INFO, "Older messages were merged from node %s"),
    EVICTION(Severity.WARNING, "Mirrors on node %s were evicted"),
    LOSS(Severity.ERROR, "The replicas on node %s were lost"),
    PARTITIONED(Severity.ERROR, "Node %s has a broken link");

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
                .orElse("Node " + node + " had the event " + eventName);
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
