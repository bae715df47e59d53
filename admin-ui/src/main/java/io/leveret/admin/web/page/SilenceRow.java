package io.leveret.admin.web.page;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.api.SilenceOperations;
import io.leveret.model.view.SilenceKind;
import io.leveret.model.view.SilenceView;
import java.time.Instant;
import java.util.List;

/** A silence, formatted for display. */
public record SilenceRow(SilenceView silence) {
    /** Returns the silences of the vhosts that the page displays. Nodes of earlier releases have none. */
    public static List<SilenceRow> all(BrokerQueries queries, PageFrame frame) {
        return queries.find(SilenceOperations.LIST.at()).orElse(List.of()).stream()
                .filter(silence -> frame.shows(silence.vhost()))
                .map(SilenceRow::new)
                .toList();
    }

    /** Returns the silences of one object, whose type is "queue" or "exchange". */
    public static List<SilenceRow> of(BrokerQueries queries, String type, String vhost, String name) {
        return queries.find(SilenceOperations.LIST_IN_VHOST.at(vhost)).orElse(List.of()).stream()
                .filter(silence -> silence.type().equals(type) && silence.name().equals(name))
                .map(SilenceRow::new)
                .toList();
    }

    public String name() {
        return silence.name().isEmpty() ? Formats.DEFAULT_EXCHANGE : silence.name();
    }

    public String link() {
        return silence.type().equals("queue")
                ? Paths.queue(silence.vhost(), name())
                : Paths.exchange(silence.vhost(), name());
    }

    public String label() {
        return SilenceKind.labelOf(silence.kind());
    }

    public String duration() {
        Long until = silence.until();
        return until == null ? "permanently" : "until " + Formats.time(Instant.ofEpochMilli(until)) + " UTC";
    }
}
