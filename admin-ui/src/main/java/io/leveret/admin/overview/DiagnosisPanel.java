package io.leveret.admin.overview;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.web.page.DiagnosisCache;
import io.leveret.admin.web.page.DiagnosisNotice;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.view.DiagnosisList;
import java.util.List;

/**
 * The overview's list of the queues whose messages do not flow, worst first.
 *
 * @param total the number of such queues, of which {@code rows} has the first
 * @param gap names the running nodes that gave no diagnoses; empty if all did
 */
public record DiagnosisPanel(List<Row> rows, long total, String gap) {

    /** A queue and its diagnosis. */
    public record Row(String vhost, String name, String link, String messages, DiagnosisNotice notice) {
        public String silenceLink() {
            return Paths.silence(vhost, name, notice.diagnosis().silenceKind());
        }
    }

    static DiagnosisPanel of(DiagnosisList list, ClusterState cluster) {
        List<Row> rows = list.queues().stream()
                .map(queue -> new Row(
                        queue.vhost(),
                        queue.name(),
                        Paths.queue(queue.vhost(), queue.name()),
                        new DiagnosisNotice(queue.diagnosis()).isDown()
                                ? Formats.UNKNOWN
                                : Formats.number(queue.messages()),
                        new DiagnosisNotice(queue.diagnosis())))
                .toList();
        return new DiagnosisPanel(rows, list.total(), DiagnosisCache.describeGap(list, cluster));
    }
}
