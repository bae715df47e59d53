package io.leveret.model.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DiagnosisListTest {
    private static DiagnosedQueue queue(String name, long messages, DiagnosisKind kind, String severity) {
        return new DiagnosedQueue("/", name, messages, new Diagnosis(kind.word(), severity, "", 60));
    }

    @Test
    void criticalQueuesComeFirstAndThenLongerOnes() {
        DiagnosisList first = DiagnosisList.of(
                List.of(
                        queue("long", Long.MAX_VALUE, DiagnosisKind.GROWING, Diagnosis.WARNING),
                        queue("short", 40, DiagnosisKind.GROWING, Diagnosis.WARNING)),
                2);
        DiagnosisList second =
                DiagnosisList.of(List.of(queue("dead", 1, DiagnosisKind.NO_CONSUMER, Diagnosis.CRITICAL)), 2);

        DiagnosisList all = first.plus(second, 2).plus(DiagnosisList.unknown(List.of("old")), 2);

        assertThat(all.queues()).extracting(DiagnosedQueue::name).containsExactly("dead", "long");
        assertThat(all.total()).isEqualTo(3);
        assertThat(all.counts()).isEqualTo(Map.of("growing", 2L, "no_consumer", 1L));
        assertThat(all.isComplete()).isFalse();
    }

    @Test
    void aRankKeepsItsKindAsADouble() {
        for (DiagnosisKind kind : DiagnosisKind.values()) {
            assertThat(DiagnosisKind.ofRank((double)
                            queue("q", Long.MAX_VALUE, kind, Diagnosis.CRITICAL).rank()))
                    .isEqualTo(kind);
        }
        assertThat(DiagnosisKind.ofRank(0)).isNull();
    }

    @Test
    void theDiscardsOfAnExchangeAreSummedOverTheNodes() {
        DiscardReport merged = DiscardReport.merge(
                List.of(
                        new DiscardReport(
                                List.of(discards("exchange", 3, false), discards("queue", 99, true)), List.of()),
                        new DiscardReport(List.of(discards("exchange", 4, true)), List.of()),
                        new DiscardReport(List.of(), List.of("old"))),
                1);

        assertThat(merged).isEqualTo(new DiscardReport(List.of(discards("exchange", 7, true)), List.of("old")));
    }

    private static DiscardSummary discards(String type, long count, boolean isSustained) {
        return new DiscardSummary("/", type, "orders", "unroutable", count, 9, 1, isSustained, null, null);
    }

    @Test
    void duplicatesDoNotDisplaceALostMessage() {
        DiscardSummary lost = discards("queue", 1, false);
        DiscardSummary duplicates = new DiscardSummary("/", "queue", "a", "duplicate", 5_000, 9, 1, false, null, null);

        assertThat(DiscardReport.merge(List.of(new DiscardReport(List.of(duplicates, lost), List.of())), 1)
                        .items())
                .containsExactly(lost);
    }
}
