package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * Where a message would go.
 *
 * @param summary the result in one sentence
 * @param warnings why a real publish might have another result
 * @param queues the first 1,000 queues that the message reaches, immediately or after a delayed-message exchange
 * @param queueCount the number of all such queues
 * @param steps the exchanges, bindings, queues and dead-letter routes, as an outline
 * @param isTruncated whether a limit has shortened the outline
 */
public record RouteExplanation(
        String summary,
        List<String> warnings,
        List<String> queues,
        @JsonProperty("queue_count") int queueCount,
        List<RouteStep> steps,
        @JsonProperty("truncated") boolean isTruncated) {}
