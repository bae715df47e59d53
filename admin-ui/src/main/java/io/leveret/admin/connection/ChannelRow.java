package io.leveret.admin.connection;

import io.leveret.admin.web.page.ClientLink;
import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.ChannelView;
import io.leveret.model.view.MessageStats;

/** A row of the channel list. */
public record ChannelRow(ChannelView channel) {
    public String name() {
        return channel.name();
    }

    public ClientLink link() {
        return ClientLink.of(channel);
    }

    public Pill state() {
        return Pill.of(channel.state().equals("flow") ? "warn" : "", channel.state());
    }

    /** Returns how publishes are acknowledged, or an empty string if they are not. */
    public String mode() {
        return channel.isConfirm() ? "confirm" : channel.isTransactional() ? "transactional" : "";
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
