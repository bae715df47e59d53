package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * A queue's publishes by exchange and its deliveries by channel, as counted by the open channels.
 *
 * @param incoming the publishes by exchange; only in the response for a single queue
 * @param deliveries the deliveries by channel; only in the response for a single queue
 */
public record QueueTraffic(List<ChannelView.Publishing> incoming, List<Deliveries> deliveries) {
    /**
     * The counters of one channel for the queue.
     *
     * @param channel the consuming channel
     * @param stats message counters and their rates
     */
    public record Deliveries(
            @JsonProperty("channel_details") ConsumerView.ChannelReference channel, MessageStats stats) {}
}
