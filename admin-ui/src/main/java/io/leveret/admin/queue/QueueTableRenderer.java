package io.leveret.admin.queue;

import io.leveret.admin.safety.ReplicaBadge;
import io.leveret.admin.web.page.ColumnSelection;
import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.HtmlBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Renders the rows of the queue list in Java, because a template takes almost a second for 500 rows of about 80
 * expressions each. The column order must match the headings in {@code queue/list.html}. No other page accepts raw
 * HTML. Not thread-safe.
 */
final class QueueTableRenderer {
    private final HtmlBuilder html = new HtmlBuilder();
    private final ColumnSelection columns;
    private final boolean showVhosts;

    private QueueTableRenderer(ColumnSelection columns, boolean showVhosts) {
        this.columns = columns;
        this.showVhosts = showVhosts;
    }

    static String render(List<QueueRow> rows, ColumnSelection columns, boolean showVhosts) {
        QueueTableRenderer table = new QueueTableRenderer(columns, showVhosts);
        rows.forEach(table::writeRow);
        return table.html.toString();
    }

    private void writeRow(QueueRow row) {
        html.open("tr", "role", "row", "class", row.rowClass());
        writeName(row);
        if (showVhosts) {
            openCell("Virtual host", "")
                    .element("span", row.vhost(), "class", "clip", "title", row.vhost())
                    .close();
        }
        if (columns.has("features")) {
            writeFeatures(row);
        }
        if (columns.has("leader")) {
            writeLeader(row.leader());
        }
        if (columns.has("mirrors")) {
            writeMirrors(row.mirrors());
        }
        if (columns.has("safety")) {
            writeSafety(row.verdict(), row.verdictNote());
        }
        if (columns.has("state")) {
            openCell("State", "");
            writePill(row.state()).close();
        }
        writeNumber("consumers", "Consumers", new QueueRow.NumericCell(row.consumers(), "num"));
        writeNumber("ready", "Ready", row.ready());
        writeNumber("unacked", "Unacked", row.unacked());
        writeNumber("retrying", "Retrying", row.retrying());
        writeNumber("total", "Total", row.total());
        writeNumber("age", "Oldest", new QueueRow.NumericCell(row.oldestAge(), "num"));
        if (columns.has("bytes")) {
            openCell("Size", "num").text(row.bytes()).close();
        }
        if (columns.has("memory")) {
            openCell("Memory", "num").text(row.memory()).close();
        }
        writeNumber("in", "Incoming /s", row.incoming());
        writeNumber("deliver", "Deliver /s", row.delivered());
        writeNumber("ack", "Ack /s", row.acked());
        html.close().text("\n");
    }

    private void writeName(QueueRow row) {
        html.open("th", "scope", "row", "role", "rowheader");
        html.element("a", row.name(), "href", row.link()).close();
    }

    private void writeFeatures(QueueRow row) {
        openCell("Features", "half");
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

    private void writeLeader(@Nullable ReplicaBadge leader) {
        openCell("Leader", "");
        if (leader == null) {
            html.element("span", "none", "class", "copy bad");
        } else {
            openReplica("span", leader).close();
        }
        html.close();
    }

    private void writeMirrors(List<ReplicaBadge> mirrors) {
        openCell("Mirrors", "half");
        if (mirrors.isEmpty()) {
            html.element("span", "no mirrors", "class", "copy none").close();
            return;
        }
        html.open("ul", "class", "copies");
        for (ReplicaBadge mirror : mirrors) {
            openReplica("li", mirror);
            if (mirror.stateSuffix().isEmpty()) {
                html.element("span", " " + mirror.words(), "class", "sr");
            }
            html.close();
        }
        html.close().close();
    }

    private void writeSafety(Pill verdict, String note) {
        openCell("Safety", "half");
        // Show the note as a tooltip. The stylesheet displays it in full only in the card layout for small screens.
        writePill(note.isEmpty() ? verdict : new Pill(verdict.kind(), verdict.text(), note));
        if (!note.isEmpty()) {
            html.element("small", note, "class", "muted note");
        }
        html.close();
    }

    private void writeNumber(String column, String label, QueueRow.NumericCell number) {
        if (columns.has(column)) {
            openCell(label, number.css()).text(number.text()).close();
        }
    }

    private HtmlBuilder writePill(Pill pill) {
        return html.element("span", pill.text(), "class", "pill " + pill.kind(), "title", pill.title());
    }

    private HtmlBuilder openReplica(String tag, ReplicaBadge badge) {
        return html.open(tag, "class", "copy " + badge.kind(), "title", badge.title())
                .text(badge.shortNode() + badge.stateSuffix());
    }

    private HtmlBuilder openCell(String label, String css) {
        return html.open("td", "role", "cell", "data-label", label, "class", css);
    }
}
