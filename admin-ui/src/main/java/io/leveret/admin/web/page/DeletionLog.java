package io.leveret.admin.web.page;

import java.util.List;
import java.util.Optional;

/** Looks up in the timeline who deleted an object or its messages. */
public interface DeletionLog {
    /** A purge or deletion that dropped messages, as text. {@code link} leads to the queue's timeline. */
    record Removal(String when, String what, String who, String details, String link) {}

    /** Returns the latest removals of a queue, and of earlier queues of its name, newest first. */
    List<Removal> removals(String vhost, String queue);

    /** Describes when and by whom the object was deleted, if its last recorded change was a deletion. */
    Optional<String> lastDeletion(String kind, String vhost, String name);
}
