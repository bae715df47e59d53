package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * The sources and destinations of a queue's messages, as counted by the open channels.
 *
 * @param incoming the publishes by exchange
 * @param deliveries the deliveries by channel
 */
public record QueueTraffic(List<ChannelView.Publishing> incoming, List<Deliveries> deliveries) {
    /** The counters of one channel for the queue. */
    public record Deliveries(
            @JsonProperty("channel_details") ConsumerView.ChannelReference channel, MessageStats stats) {}
}
