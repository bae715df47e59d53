package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One line in the outline of a route. It belongs to the last preceding step of a lower depth.
 *
 * @param depth the level in the outline, from 0
 * @param kind what the step describes: mqtt_topic, exchange, binding, missing, no_match, nearest, alternate, delayed, queue, reply, retry,
 *     dead_letter, cycle, unroutable, discarded, pending or omitted
 * @param label the words that precede the name; for display only
 * @param exchange the exchange that the step names; empty for the default exchange
 * @param queue the queue that the step names
 * @param detail the words that follow the name; for display only, and may be empty
 * @param bindingKey the key of a matching or nearest binding
 * @param reasons the reasons to which a dead_letter step applies, as in {@code x-death}
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RouteStep(
        int depth,
        String kind,
        String label,
        @Nullable String exchange,
        @Nullable String queue,
        String detail,
        @JsonProperty("binding_key") @Nullable String bindingKey,
        @Nullable List<String> reasons) {

    /** Returns the name of the queue or exchange for display, or null if the step has none. */
    public @Nullable String displayName() {
        return exchange == null ? queue : exchange.isEmpty() ? "amq.default" : exchange;
    }
}
