package io.leveret.model.control;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Requests the worst of the queues that have a diagnosis.
 *
 * @param vhosts the vhosts to include, or null for all
 * @param limit the maximum number of queues to list; all are counted
 */
public record DiagnosisQuery(@Nullable Set<String> vhosts, int limit) {
    /** The highest limit. A response of this size has about 20 MB. */
    public static final int MAX_LIMIT = 100_000;

    public DiagnosisQuery {
        if (limit < 0 || limit > MAX_LIMIT) {
            throw new IllegalArgumentException("limit must be between 0 and " + MAX_LIMIT + ", but is " + limit);
        }
    }

    public boolean includes(String vhost) {
        return vhosts == null || vhosts.contains(vhost);
    }
}
