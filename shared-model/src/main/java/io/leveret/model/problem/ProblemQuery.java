package io.leveret.model.problem;

import io.leveret.model.api.Tag;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Requests the list of problems.
 *
 * @param vhosts the vhosts whose objects to include, or null for all. Objects without a vhost are always included.
 * @param tags the tags of the user, which decide the {@linkplain ProblemKind#tag kinds} to include, or null for all
 * @param kinds the kinds to list, or null for all. A cause is also listed for the sake of a selected symptom.
 * @param severity the lowest severity to list, or null for all
 * @param limit the maximum number of objects to list for each problem; all are counted
 */
public record ProblemQuery(
        @Nullable Set<String> vhosts,
        @Nullable List<String> tags,
        @Nullable Set<String> kinds,
        @Nullable String severity,
        int limit) {
    public static final int DEFAULT_LIMIT = 10;
    public static final int MAX_LIMIT = 1_000;

    /** Everything, with the default number of objects. */
    public static final ProblemQuery ALL = new ProblemQuery(null, null, null, null, DEFAULT_LIMIT);

    public ProblemQuery {
        if (limit < 0 || limit > MAX_LIMIT) {
            throw new IllegalArgumentException("limit must be between 0 and " + MAX_LIMIT + ", but is " + limit);
        }
        if (severity != null && ProblemSeverity.of(severity) == null) {
            throw new IllegalArgumentException("severity must be critical, warning or info");
        }
    }

    /** Restricts the query to what a user may see. */
    public ProblemQuery visibleTo(@Nullable Set<String> userVhosts, @Nullable List<String> userTags) {
        return new ProblemQuery(userVhosts, userTags, kinds, severity, limit);
    }

    public ProblemQuery withLimit(int objects) {
        return new ProblemQuery(vhosts, tags, kinds, severity, objects);
    }

    public boolean includesVhost(@Nullable String vhost) {
        return vhost == null || vhosts == null || vhosts.contains(vhost);
    }

    public boolean grants(Tag tag) {
        return tags == null || tag.isGrantedBy(tags);
    }
}
