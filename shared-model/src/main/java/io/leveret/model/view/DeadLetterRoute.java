package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a queue's dead letters go under the current definitions.
 *
 * @param exchange the dead-letter exchange; empty for the default exchange, and absent if the queue has none
 * @param exchangeExists whether that exchange exists
 * @param queues up to 100 queues; where the route depends on the message, all that it may reach
 * @param isOpen whether dead letters may also reach other queues
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DeadLetterRoute(
        @Nullable String exchange,
        @JsonProperty("exchange_exists") boolean exchangeExists,
        List<String> queues,
        @JsonProperty("open") boolean isOpen) {
    public static final DeadLetterRoute NONE = new DeadLetterRoute(null, false, List.of(), false);

    private static final int MAX_NAMED_QUEUES = 5;

    /** Returns the queues that a sentence names. */
    public List<String> namedQueues() {
        return queues.stream().limit(MAX_NAMED_QUEUES).toList();
    }

    /** Returns the words between the name of the exchange and the {@link #namedQueues}. */
    public String describeReach() {
        if (!exchangeExists) {
            return "which does not exist";
        } else if (queues.isEmpty()) {
            return isOpen ? "where each message's routing decides its queues" : "which leads to no queue";
        }
        return queues.size() == 1 ? "which leads to queue" : "which leads to queues";
    }

    /** Returns the words after the {@link #namedQueues}, with a leading space, or an empty string. */
    public String describeRest() {
        return queues.size() > MAX_NAMED_QUEUES ? " and " + (queues.size() - MAX_NAMED_QUEUES) + " more" : "";
    }
}
