package io.leveret.admin.connection;

import io.leveret.admin.web.page.ColumnSelection;
import io.leveret.admin.web.page.TableList;
import io.leveret.model.view.Rate;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The columns of the connection list and their sort orders. */
final class ConnectionColumns {
    static final List<ColumnSelection.Column> AVAILABLE = List.of(
            ColumnSelection.visibleByDefault("vhost", "Virtual host"),
            ColumnSelection.visibleByDefault("user", "User"),
            ColumnSelection.visibleByDefault("node", "Node"),
            ColumnSelection.visibleByDefault("state", "State"),
            ColumnSelection.visibleByDefault("protocol", "Protocol"),
            ColumnSelection.visibleByDefault("channels", "Channels"),
            ColumnSelection.visibleByDefault("received", "From client"),
            ColumnSelection.visibleByDefault("sent", "To client"),
            ColumnSelection.hiddenByDefault("pending", "Send pending"),
            ColumnSelection.visibleByDefault("connected", "Connected"));

    static final TableList.Columns<ConnectionRow> SORTABLE = new TableList.Columns<>(
            Map.ofEntries(
                    sortBy("name", row -> row.link().text()),
                    sortBy("user", row -> row.connection().user()),
                    sortBy("node", row -> row.connection().node()),
                    // Sorts problems first, because "blocked", "blocking" and "flow" precede "running".
                    sortBy("state", row -> row.connection().state()),
                    sortBy("channels", row -> row.connection().channels()),
                    sortBy("pending", row -> row.connection().sendPending()),
                    sortBy("received", row -> perSecond(row.connection().bytesReceivedRate())),
                    sortBy("sent", row -> perSecond(row.connection().bytesSentRate()))),
            "state",
            (row, text, parameters) -> text.test(row.name())
                    || text.test(row.label())
                    || text.test(row.connection().user()));

    private ConnectionColumns() {}

    private static <V extends Comparable<V>> Map.Entry<String, Comparator<ConnectionRow>> sortBy(
            String column, Function<ConnectionRow, V> value) {
        return Map.entry(
                column,
                Comparator.comparing(value)
                        .thenComparing(row -> row.link().text())
                        .thenComparing(ConnectionRow::name));
    }

    private static double perSecond(@Nullable Rate rate) {
        return rate == null ? -1 : rate.rate();
    }
}
