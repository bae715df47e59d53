package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * Where the messages of a queue come from and go to, as the open channels have counted them.
 *
 * @param incoming the publishes by exchange
 * @param deliveries what each channel has taken
 */
public record QueueTraffic(List<ChannelView.Publishing> incoming, List<Deliveries> deliveries) {
    /** The counters of one channel for the queue. */
    public record Deliveries(
            @JsonProperty("channel_details") ConsumerView.ChannelReference channel, MessageStats stats) {}
}
