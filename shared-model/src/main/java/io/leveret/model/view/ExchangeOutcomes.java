package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * The messages that were published to an exchange and reached no queue. Each node counts since its own start.
 *
 * @param sinceMillis the latest start of a counting node, in milliseconds since the epoch; earlier messages may be
 *     missing from the counts
 * @param unroutable the number of messages that were dropped
 * @param returned the number of messages whose publishers were notified, because they set {@code mandatory} or used
 *     the HTTP API
 * @param unknownNodes the nodes whose counts are missing, because they are down, did not respond or run an older
 *     release
 */
public record ExchangeOutcomes(
        @JsonProperty("since") long sinceMillis,
        long unroutable,
        long returned,
        @JsonProperty("unknown_nodes") List<String> unknownNodes) {}
