package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * What becomes of one object of another cluster when it moves here.
 *
 * @param kind its list in a definitions file, such as {@code queues}; or {@code listeners} or {@code plugins}
 * @param vhost null for objects without a vhost
 * @param result {@link #SAME}, {@link #DIFFERENT} or {@link #IMPOSSIBLE}
 * @param note how it differs, why it cannot move, or what to know about it; null when there is nothing to say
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
