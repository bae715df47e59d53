package io.leveret.admin.connection;

import io.leveret.admin.web.page.ColumnChoice;
import io.leveret.admin.web.page.TableList;
import io.leveret.model.view.MessageStats;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The columns of the list of channels, and how each is sorted. */
final class ChannelColumns {
    static final List<ColumnChoice.Column> OFFERED = List.of(
            ColumnChoice.usual("vhost", "Virtual host"),
            ColumnChoice.usual("user", "User"),
            ColumnChoice.usual("node", "Node"),
            ColumnChoice.usual("mode", "Mode"),
            ColumnChoice.usual("state", "State"),
            ColumnChoice.usual("unacked", "Unacked"),
            ColumnChoice.usual("unconfirmed", "Unconfirmed"),
            ColumnChoice.usual("prefetch", "Prefetch"),
            ColumnChoice.usual("consumers", "Consumers"),
            ColumnChoice.usual("publish", "Publish /s"),
            ColumnChoice.extra("confirm", "Confirm /s"),
            ColumnChoice.usual("deliver", "Deliver /s"),
            ColumnChoice.extra("redeliver", "Redeliver /s"),
            ColumnChoice.usual("ack", "Ack /s"));

    static final TableList.Columns<ChannelRow> SORTED = new TableList.Columns<>(
            Map.ofEntries(
                    by("name", ChannelRow::name),
                    by("unacked", row -> row.channel().unacked()),
                    by("unconfirmed", row -> row.channel().unconfirmed()),
                    by("prefetch", row -> row.channel().prefetch()),
                    by("consumers", row -> row.channel().consumers()),
                    by("publish", row -> row.perSecond(MessageStats.Counter.PUBLISH)),
                    by("confirm", row -> row.perSecond(MessageStats.Counter.CONFIRM)),
                    by("deliver", row -> row.perSecond(MessageStats.Counter.DELIVER_GET)),
                    by("redeliver", row -> row.perSecond(MessageStats.Counter.REDELIVER)),
                    by("ack", row -> row.perSecond(MessageStats.Counter.ACK))),
            "name",
            (row, text, parameters) ->
                    text.test(row.name()) || text.test(row.channel().user()));

    private ChannelColumns() {}

    private static <V extends Comparable<V>> Map.Entry<String, Comparator<ChannelRow>> by(
            String column, Function<ChannelRow, V> value) {
        return Map.entry(column, Comparator.comparing(value).thenComparing(ChannelRow::name));
    }
}
