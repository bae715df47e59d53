package io.leveret.admin.connection;

import io.leveret.admin.web.page.ColumnSelection;
import io.leveret.admin.web.page.TableList;
import io.leveret.model.view.MessageStats;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The columns of the channel list and their sort orders. */
final class ChannelColumns {
    static final List<ColumnSelection.Column> AVAILABLE = List.of(
            ColumnSelection.visibleByDefault("vhost", "Virtual host"),
            ColumnSelection.visibleByDefault("user", "User"),
            ColumnSelection.visibleByDefault("node", "Node"),
            ColumnSelection.visibleByDefault("mode", "Mode"),
            ColumnSelection.visibleByDefault("state", "State"),
            ColumnSelection.visibleByDefault("unacked", "Unacked"),
            ColumnSelection.visibleByDefault("unconfirmed", "Unconfirmed"),
            ColumnSelection.visibleByDefault("prefetch", "Prefetch"),
            ColumnSelection.visibleByDefault("consumers", "Consumers"),
            ColumnSelection.visibleByDefault("publish", "Publish /s"),
            ColumnSelection.hiddenByDefault("confirm", "Confirm /s"),
            ColumnSelection.visibleByDefault("deliver", "Deliver /s"),
            ColumnSelection.hiddenByDefault("redeliver", "Redeliver /s"),
            ColumnSelection.visibleByDefault("ack", "Ack /s"));

    static final TableList.Columns<ChannelRow> SORTABLE = new TableList.Columns<>(
            Map.ofEntries(
                    sortBy("name", row -> row.link().text()),
                    sortBy("state", row -> !row.channel().state().equals("flow")),
                    sortBy("unacked", row -> row.channel().unacked()),
                    sortBy("unconfirmed", row -> row.channel().unconfirmed()),
                    sortBy("prefetch", row -> row.channel().prefetch()),
                    sortBy("consumers", row -> row.channel().consumers()),
                    sortBy("publish", row -> row.perSecond(MessageStats.Counter.PUBLISH)),
                    sortBy("confirm", row -> row.perSecond(MessageStats.Counter.CONFIRM)),
                    sortBy("deliver", row -> row.perSecond(MessageStats.Counter.DELIVER_GET)),
                    sortBy("redeliver", row -> row.perSecond(MessageStats.Counter.REDELIVER)),
                    sortBy("ack", row -> row.perSecond(MessageStats.Counter.ACK))),
            "state",
            (row, text, parameters) -> text.test(row.name())
                    || text.test(row.link().text())
                    || text.test(row.channel().user()));

    private ChannelColumns() {}

    private static <V extends Comparable<V>> Map.Entry<String, Comparator<ChannelRow>> sortBy(
            String column, Function<ChannelRow, V> value) {
        return Map.entry(
                column,
                Comparator.comparing(value)
                        .thenComparing(row -> row.link().text())
                        .thenComparing(ChannelRow::name));
    }
}
