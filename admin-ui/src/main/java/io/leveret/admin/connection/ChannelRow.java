package io.leveret.admin.connection;

import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.ChannelView;
import io.leveret.model.view.MessageStats;

public record ChannelRow(ChannelView channel) {
    public String name() {
        return channel.name();
    }

    /** Returns the formatted rate in messages per second. */
    public String rate(MessageStats.Counter counter) {
        return Formats.rate(perSecond(counter));
    }

    double perSecond(MessageStats.Counter counter) {
        MessageStats stats = channel.messageStats();
        return stats == null ? 0 : stats.perSecond(counter);
    }
}
