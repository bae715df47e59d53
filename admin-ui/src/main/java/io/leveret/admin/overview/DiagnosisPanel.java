package io.leveret.admin.overview;

import io.leveret.admin.cluster.QueueList;
import io.leveret.admin.web.page.DiagnosisNotice;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.control.DiagnosisQuery;
import io.leveret.model.view.DiagnosisList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The overview's list of the queues whose messages do not flow, worst first.
 *
 * @param total the number of such queues, of which {@code rows} has the first
 * @param gap names the running nodes that gave no diagnoses; empty if all did
 */
public record DiagnosisPanel(List<Row> rows, long total, String gap) {
    private static final int MAX_ROWS = 10;

    /** A queue and its diagnosis. */
    public record Row(String vhost, String name, String link, String messages, DiagnosisNotice notice) {}

    static DiagnosisPanel of(QueueList queueList, PageFrame frame) {
        Set<String> vhosts = frame.vhosts().stream().filter(frame::shows).collect(Collectors.toSet());
        DiagnosisList list = queueList.diagnoses(new DiagnosisQuery(vhosts, MAX_ROWS));
        List<Row> rows = list.queues().stream()
                .map(queue -> new Row(
                        queue.vhost(),
                        queue.name(),
                        Paths.queue(queue.vhost(), queue.name()),
                        Formats.number(queue.messages()),
                        new DiagnosisNotice(queue.diagnosis())))
                .toList();
        String unknown = list.unknownNodes().stream()
                .filter(node -> !frame.cluster().down().contains(node))
                .map(frame.cluster()::shortName)
                .collect(Collectors.joining(", "));
        return new DiagnosisPanel(
                rows,
                list.total(),
                unknown.isEmpty()
                        ? ""
                        : "No diagnoses from " + unknown + ": a node must respond, and run release 1.2.0 or later.");
    }
}
