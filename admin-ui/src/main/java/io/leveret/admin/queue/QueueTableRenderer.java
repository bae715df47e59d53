package io.leveret.admin.queue;

import io.leveret.admin.safety.ReplicaBadge;
import io.leveret.admin.web.page.ColumnSelection;
import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.HtmlBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows of the list of queues. In a template a row takes about 80 expressions, and interpreting those of 500
 * rows takes most of a second. The headings are in {@code queue/list.html}, in the same order. One thread.
 */
final class QueueTableRenderer {
    private final HtmlBuilder html = new HtmlBuilder();
    private final ColumnSelection columns;
    private final boolean isWithVhosts;

    private QueueTableRenderer(ColumnSelection columns, boolean isWithVhosts) {
        this.columns = columns;
        this.isWithVhosts = isWithVhosts;
    }

    /** The HTML of the rows. */
    static String rows(List<QueueRow> rows, ColumnSelection columns, boolean isWithVhosts) {
        QueueTableRenderer table = new QueueTableRenderer(columns, isWithVhosts);
        rows.forEach(table::row);
        return table.html.toString();
    }

    private void row(QueueRow row) {
        html.open("tr", "role", "row", "class", row.rowClass());
        name(row);
        if (isWithVhosts) {
            cell("Virtual host", "")
                    .element("span", row.vhost(), "class", "clip", "title", row.vhost())
                    .close();
        }
        if (columns.has("features")) {
            features(row);
        }
        if (columns.has("leader")) {
            leader(row.leader());
        }
        if (columns.has("mirrors")) {
            mirrors(row.mirrors());
        }
        if (columns.has("safety")) {
            safety(row.verdict(), row.verdictNote());
        }
        if (columns.has("state")) {
            cell("State", "");
            pill(row.state()).close();
        }
        figure("consumers", "Consumers", new QueueRow.NumericCell(row.consumers(), "num"));
        figure("ready", "Ready", row.ready());
        figure("unacked", "Unacked", row.unacked());
        figure("total", "Total", row.total());
        if (columns.has("bytes")) {
            cell("Size", "num").text(row.bytes()).close();
        }
        if (columns.has("memory")) {
            cell("Memory", "num").text(row.memory()).close();
        }
        figure("in", "Incoming /s", row.incoming());
        figure("deliver", "Deliver /s", row.delivered());
        figure("ack", "Ack /s", row.acked());
        html.close().text("\n");
    }

    private void name(QueueRow row) {
        html.open("th", "scope", "row", "role", "rowheader");
        html.element("a", row.name(), "href", row.link()).close();
    }

    private void features(QueueRow row) {
        cell("Features", "half");
        for (QueueRow.Feature feature : row.features()) {
            html.element("abbr", feature.text(), "class", "tag", "title", feature.title())
                    .text(" ");
        }
        String policy = row.queue().policy();
        if (policy != null) {
            html.element("a", policy, "class", "clip", "title", "policy " + policy, "href", row.policyLink());
        }
        html.close();
    }

    private void leader(@Nullable ReplicaBadge leader) {
        cell("Leader", "");
        if (leader == null) {
            html.element("span", "none", "class", "copy bad");
        } else {
            copy("span", leader).close();
        }
        html.close();
    }

    private void mirrors(List<ReplicaBadge> mirrors) {
        cell("Mirrors", "half");
        if (mirrors.isEmpty()) {
            html.element("span", "no mirrors", "class", "copy none").close();
            return;
        }
        html.open("ul", "class", "copies");
        for (ReplicaBadge mirror : mirrors) {
            copy("li", mirror);
            if (mirror.shortWords().isEmpty()) {
                html.element("span", " " + mirror.words(), "class", "sr");
            }
            html.close();
        }
        html.close().close();
    }

    private void safety(Pill verdict, String note) {
        cell("Safety", "half");
        // One line has no room for the note. A card shows it, and so does the page of the queue.
        pill(note.isEmpty() ? verdict : new Pill(verdict.kind(), verdict.text(), note));
        if (!note.isEmpty()) {
            html.element("small", note, "class", "muted note");
        }
        html.close();
    }

    private void figure(String column, String label, QueueRow.NumericCell figure) {
        if (columns.has(column)) {
            cell(label, figure.css()).text(figure.text()).close();
        }
    }

    private HtmlBuilder pill(Pill pill) {
        return html.element("span", pill.text(), "class", "pill " + pill.kind(), "title", pill.title());
    }

    /** Leaves the element open. */
    private HtmlBuilder copy(String tag, ReplicaBadge copy) {
        return html.open(tag, "class", "copy " + copy.kind(), "title", copy.title())
                .text(copy.shortNode() + copy.shortWords());
    }

    /** Leaves the cell open. */
    private HtmlBuilder cell(String label, String css) {
        return html.open("td", "role", "cell", "data-label", label, "class", css);
    }
}
