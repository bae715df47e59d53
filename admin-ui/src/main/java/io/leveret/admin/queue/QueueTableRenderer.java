package io.leveret.admin.queue;

import io.leveret.admin.safety.ReplicaBadge;
import io.leveret.admin.web.page.ColumnSelection;
import io.leveret.admin.web.page.DiagnosisNotice;
import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.HtmlBuilder;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Renders the rows of the queue list in Java, because a template takes almost a second for 500 rows of about 80
 * expressions each. The column order must match the headings in {@code queue/list.html}. No other page accepts raw
 * HTML. Not thread-safe.
 */
final class QueueTableRenderer {
    private static final int MAX_NAMED_POLICIES = 2;

    private final HtmlBuilder html = new HtmlBuilder();
    private final ColumnSelection columns;
    private final boolean showVhosts;

    private QueueTableRenderer(ColumnSelection columns, boolean showVhosts) {
        this.columns = columns;
        this.showVhosts = showVhosts;
    }

    static String render(List<QueueRow> rows, List<SharedRisk> risks, ColumnSelection columns, boolean showVhosts) {
        QueueTableRenderer table = new QueueTableRenderer(columns, showVhosts);
        for (QueueRow row : rows) {
            table.writeRow(
                    row,
                    risks.stream()
                            .anyMatch(risk -> risk.reason() == row.safety().reason()));
        }
        return table.html.toString();
    }

    private void writeRow(QueueRow row, boolean isRiskShared) {
        boolean isMuted =
                isRiskShared && row.diagnosis() == null && row.badges().size() == 1;
        html.open("tr", "role", "row", "class", isMuted ? "shared-risk" : row.rowClass());
        writeName(row);
        if (columns.has("status")) {
            writeStatus(row, isRiskShared);
        }
        if (showVhosts) {
            openCell("Virtual host", "")
                    .element("span", row.vhost(), "class", "clip", "title", row.vhost())
                    .close();
        }
        if (columns.has("type")) {
            openCell("Type", "muted bare").text(row.queue().type()).close();
        }
        if (columns.has("policy")) {
            writePolicy(row);
        }
        if (columns.has("features")) {
            writeFeatures(row);
        }
        if (columns.has("replicas")) {
            writeReplicas(row);
        }
        if (columns.has("leader")) {
            writeLeader(row.leader());
        }
        if (columns.has("mirrors")) {
            writeMirrors(row.mirrors());
        }
        if (columns.has("safety")) {
            Pill verdict = row.verdict();
            openCell("Safety", "");
            writePill(new Pill(verdict.kind(), verdict.text(), row.verdictNote()))
                    .close();
        }
        if (columns.has("state")) {
            openCell("State", "");
            writePill(row.state()).close();
        }
        writeNumbers(row);
        html.close().text("\n");
    }

    private void writeNumbers(QueueRow row) {
        writeNumber("consumers", "Consumers", row.consumers());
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
        writeNumber("trend", "Trend /s", row.trend());
        writeNumber("in", "Incoming /s", row.incoming());
        writeNumber("deliver", "Deliver /s", row.delivered());
        writeNumber("ack", "Ack /s", row.acked());
    }

    private void writeName(QueueRow row) {
        html.open("th", "scope", "row", "role", "rowheader");
        html.element("a", row.name(), "href", row.link(), "title", row.name()).close();
    }

    /** Writes the exceptions: badges, followed by the diagnosis or else by the reason for the safety rating. */
    private void writeStatus(QueueRow row, boolean isRiskShared) {
        DiagnosisNotice diagnosis = row.diagnosis();
        String note = diagnosis != null ? diagnosis.text() : row.isSafetyNotable() ? row.verdictNote() : "";
        html.open("td", "role", "cell", "class", "status", "title", note);
        for (Pill badge : row.badges()) {
            writePill(isRiskShared && badge.equals(row.verdict()) ? Pill.of("", badge.text()) : badge)
                    .text(" ");
        }
        if (!note.isEmpty()) {
            html.element(
                    "span",
                    note,
                    "class",
                    diagnosis == null
                            ? "muted"
                            : "diagnosis is-" + diagnosis.pill().kind());
        }
        html.close();
    }

    /** Writes the leader, the number of in-sync mirrors, and the state of the other mirrors: "rabbit1 +1 rabbit3 down". */
    private void writeReplicas(QueueRow row) {
        List<ReplicaBadge> mirrors = row.mirrors();
        List<ReplicaBadge> others =
                mirrors.stream().filter(mirror -> !mirror.kind().equals("ok")).toList();
        String title = row.copies().stream().map(ReplicaBadge::title).collect(Collectors.joining("\n"));
        html.open("td", "role", "cell", "data-label", "Replicas", "class", "muted bare", "title", title);
        ReplicaBadge leader = row.leader();
        if (leader == null) {
            html.element("span", "no leader", "class", "is-bad");
        } else {
            html.element(
                    "span",
                    leader.shortNode() + leader.stateSuffix(),
                    "class",
                    leader.stateSuffix().isEmpty() ? "" : "is-" + leader.kind());
        }
        int inSync = mirrors.size() - others.size();
        if (inSync > 0) {
            html.text(" +" + inSync).element("span", " in sync", "class", "sr");
        } else if (mirrors.isEmpty()) {
            html.element("span", " no mirrors", "class", "sr");
        }
        if (!others.isEmpty()) {
            html.text(" · ")
                    .element(
                            "span",
                            describe(others),
                            "class",
                            "is-" + others.get(0).kind());
        }
        html.close();
    }

    private static String describe(List<ReplicaBadge> mirrors) {
        ReplicaBadge first = mirrors.get(0);
        if (mirrors.size() == 1) {
            return first.shortNode() + first.stateSuffix();
        }
        boolean areAlike = mirrors.stream().allMatch(mirror -> mirror.words().equals(first.words()));
        return mirrors.size() + " " + (areAlike ? first.words() : "not in sync");
    }

    private void writeFeatures(QueueRow row) {
        openCell("Features", "half");
        for (QueueRow.Feature feature : row.features()) {
            html.element("abbr", feature.text(), "class", "tag", "title", feature.title())
                    .text(" ");
        }
        html.close();
    }

    private void writePolicy(QueueRow row) {
        List<String> policies = row.queue().policies();
        openCell("Policy", "quiet nowrap");
        int named = Math.min(policies.size(), MAX_NAMED_POLICIES);
        for (int i = 0; i < named; i++) {
            String policy = policies.get(i);
            String title = (i == 0 ? "policy " : "inherited policy ") + policy;
            html.text(i == 0 ? "" : " + ")
                    .element("a", policy, "class", "clip", "title", title, "href", row.policyLink(policy));
        }
        if (named < policies.size()) {
            String title = "inherited: " + String.join(", ", policies.subList(named, policies.size()));
            html.text(" + ")
                    .element(
                            "a",
                            (policies.size() - named) + "\u00a0more",
                            "title",
                            title,
                            "href",
                            row.link() + "#pol-h");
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
