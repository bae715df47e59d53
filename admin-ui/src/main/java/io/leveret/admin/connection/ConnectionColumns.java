package io.leveret.admin.connection;

import io.leveret.admin.web.page.ColumnSelection;
import io.leveret.admin.web.page.TableList;
import io.leveret.model.view.Rate;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The columns of the list of connections, and how each is sorted. */
final class ConnectionColumns {
    static final List<ColumnSelection.Column> OFFERED = List.of(
            ColumnSelection.usual("vhost", "Virtual host"),
            ColumnSelection.usual("user", "User"),
            ColumnSelection.usual("node", "Node"),
            ColumnSelection.usual("state", "State"),
            ColumnSelection.usual("protocol", "Protocol"),
            ColumnSelection.usual("channels", "Channels"),
            ColumnSelection.usual("received", "From client"),
            ColumnSelection.usual("sent", "To client"),
            ColumnSelection.extra("pending", "Send pending"),
            ColumnSelection.usual("connected", "Connected"));

    static final TableList.Columns<ConnectionRow> SORTED = new TableList.Columns<>(
            Map.ofEntries(
                    by("name", ConnectionRow::name),
                    by("user", row -> row.connection().user()),
                    by("node", row -> row.connection().node()),
                    by("state", row -> row.connection().state()),
                    by("channels", row -> row.connection().channels()),
                    by("pending", row -> row.connection().sendPending()),
                    by("received", row -> perSecond(row.connection().bytesReceivedRate())),
                    by("sent", row -> perSecond(row.connection().bytesSentRate()))),
            "name",
            (row, text, parameters) -> text.test(row.name())
                    || text.test(row.label())
                    || text.test(row.connection().user()));

    private ConnectionColumns() {}

    private static <V extends Comparable<V>> Map.Entry<String, Comparator<ConnectionRow>> by(
            String column, Function<ConnectionRow, V> value) {
        return Map.entry(column, Comparator.comparing(value).thenComparing(ConnectionRow::name));
    }

    private static double perSecond(@Nullable Rate rate) {
        return rate == null ? -1 : rate.rate();
    }
}
