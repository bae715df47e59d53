package io.leveret.model.timeline;

import java.util.Locale;
import java.util.stream.Stream;

/** A timeline event that concerns one node of the cluster. */
public enum ClusterEvent {
    JOINED("node %s joined the cluster"),
    STOPPING("node %s is shutting down"),
    DOWN("node %s went down"),
    RETURNED("node %s returned"),
    WIPED("node %s returned with an empty data directory"),
    RESTARTED("node %s restarted"),
    REMOVED("node %s left the cluster"),
    MEMORY_ALARM("memory alarm on %s"),
    MEMORY_CLEARED("memory alarm on %s cleared"),
    DISK_ALARM("disk alarm on %s"),
    DISK_CLEARED("disk alarm on %s cleared"),
    SUSPENDED("node %s is suspended, because its disk hangs"),
    RESUMED("the disk of node %s responds again"),
    FAILOVER("failover from %s"),
    RECOVERY("recovery on %s"),
    HANDOVER("handover from %s"),
    SYNC("mirrors on %s"),
    MERGE("merge from %s");

    private final String template;

    ClusterEvent(String template) {
        this.template = template;
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Formats an event for display. {@code eventName} may name an event from a later release. */
    static String format(String eventName, String node) {
        return Stream.of(values())
                .filter(event -> event.word().equals(eventName))
                .map(event -> event.template.replace("%s", node))
                .findAny()
                .orElse("node " + node + ": " + eventName);
    }
}
