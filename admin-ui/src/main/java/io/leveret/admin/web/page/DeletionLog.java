package io.leveret.admin.web.page;

import java.util.Optional;

/** Tells the page for a missing object who has deleted it. */
public interface DeletionLog {
    /** A sentence with the time and the user, if the last recorded change of the object has deleted it. */
    Optional<String> lastDeletion(String kind, String vhost, String name);
}
