package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of migrating one object from another cluster.
 *
 * @param kind its section in a definitions file, such as {@code queues}; or {@code listeners} or {@code plugins}
 * @param vhost the object's vhost, if it has one
 * @param name the object's name
 * @param result {@link #SAME}, {@link #DIFFERENT} or {@link #IMPOSSIBLE}
 * @param note how it differs, why it cannot be migrated, or another remark; null if there is none
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MigrationFinding(
        String kind,
        @Nullable String vhost,
        String name,
        String result,
        @Nullable String note) {
    public static final String SAME = "same";
    public static final String DIFFERENT = "different";
    public static final String IMPOSSIBLE = "not possible";
}
