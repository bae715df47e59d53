package io.leveret.admin.web.page;

import java.util.Optional;

/** Looks up who deleted an object, for the not-found page. */
public interface DeletionLog {
    /** Describes when and by whom the object was deleted, if its last recorded change was a deletion. */
    Optional<String> lastDeletion(String kind, String vhost, String name);
}
