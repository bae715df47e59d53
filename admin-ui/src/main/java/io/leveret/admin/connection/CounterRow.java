package io.leveret.admin.connection;

import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.MessageStats;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A row of the message counter table on the connection and channel pages. */
public record CounterRow(String name, String total, String perSecond) {
    static List<CounterRow> of(@Nullable MessageStats stats) {
        List<CounterRow> rows = new ArrayList<>();
        if (stats != null) {
            stats.counts()
                    .forEach((counter, count) -> rows.add(new CounterRow(
                            counter.word().replace('_', ' '),
                            Formats.number(count.total()),
                            Formats.rate(count.perSecond()))));
        }
        return rows;
    }
}
