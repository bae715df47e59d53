package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * A sample of the recent discards of a queue or exchange. It may be empty although messages were discarded.
 *
 * @param discards the sampled messages, newest first
 * @param unknownNodes the nodes whose samples are missing, because they are down, did not respond or run an older
 *     release
 */
public record DiscardList(
        List<DiscardView> discards,
        @JsonProperty("unknown_nodes") List<String> unknownNodes) {}
