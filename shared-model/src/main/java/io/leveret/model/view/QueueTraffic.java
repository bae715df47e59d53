package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/** A queue's publishes by exchange and its deliveries by channel, as counted by the open channels. */
public record QueueTraffic(List<ChannelView.Publishing> incoming, List<Deliveries> deliveries) {
    /** The counters of one channel for the queue. */
    public record Deliveries(
            @JsonProperty("channel_details") ConsumerView.ChannelReference channel, MessageStats stats) {}
}
