package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * A kind of diagnosis that is expected for a queue or an exchange, and therefore not reported.
 *
 * @param vhost the name of the vhost
 * @param type {@code queue} or {@code exchange}
 * @param name the name of the queue or exchange
 * @param kind the kind of diagnosis, such as {@code no_consumer}. Discards for one reason have a kind such as
 *     {@code discarding:expired}, whereas {@code discarding} covers all reasons.
 * @param since when the silence was set, in milliseconds since the epoch
 * @param until when it ends, in milliseconds since the epoch; absent if it is permanent
 * @param note why the problem is expected; may be empty
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SilenceView(
        String vhost,
        String type,
        String name,
        String kind,
        long since,
        @Nullable Long until,
        String note) implements Named, VhostScoped {}
