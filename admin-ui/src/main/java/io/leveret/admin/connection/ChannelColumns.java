package io.leveret.admin.connection;

import io.leveret.admin.web.page.ColumnSelection;
import io.leveret.admin.web.page.TableList;
import io.leveret.model.view.MessageStats;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The columns of the list of channels, and how each is sorted. */
final class ChannelColumns {
    static final List<ColumnSelection.Column> OFFERED = List.of(
            ColumnSelection.usual("vhost", "Virtual host"),
            ColumnSelection.usual("user", "User"),
            ColumnSelection.usual("node", "Node"),
            ColumnSelection.usual("mode", "Mode"),
            ColumnSelection.usual("state", "State"),
            ColumnSelection.usual("unacked", "Unacked"),
            ColumnSelection.usual("unconfirmed", "Unconfirmed"),
            ColumnSelection.usual("prefetch", "Prefetch"),
            ColumnSelection.usual("consumers", "Consumers"),
            ColumnSelection.usual("publish", "Publish /s"),
            ColumnSelection.extra("confirm", "Confirm /s"),
            ColumnSelection.usual("deliver", "Deliver /s"),
            ColumnSelection.extra("redeliver", "Redeliver /s"),
            ColumnSelection.usual("ack", "Ack /s"));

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
