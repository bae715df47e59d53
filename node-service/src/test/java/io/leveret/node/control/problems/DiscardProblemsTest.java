package io.leveret.node.control.problems;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.VhostName;
import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.discard.DiscardHistory;
import io.leveret.node.broker.discard.DiscardKey;
import io.leveret.node.broker.discard.DiscardTotal;
import io.leveret.node.runtime.ManualExecutor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiscardProblemsTest {
    private static final long HOUR = 3_600_000;

    private final ManualExecutor clock = new ManualExecutor();

    private List<Finding> find(DiscardTotal... totals) {
        return new DiscardProblems(
                        () -> new DiscardHistory.Snapshot(List.of(totals), Set.of()),
                        () -> DefinitionsImage.EMPTY,
                        clock)
                .find();
    }

    private DiscardTotal total(DiscardKey key, long count, long burst, long idleSeconds, boolean isSustained) {
        long last = clock.currentTimeMillis() - idleSeconds * 1_000;
        DiscardCause cause = new DiscardCause(DiscardCause.POLICY, "caps", "max-length", "10");
        return new DiscardTotal(
                key, count, count, false, burst, last - HOUR, last, isSustained, true, false, cause, null);
    }

    private static DiscardKey key(DiscardKey.Type type, String name, MessageOutcome reason) {
        return new DiscardKey(new VhostName("my shop"), type, name, reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            QUEUE         | MAXLEN             | 1000000 | 600 | false | large_discard critical
            DELETED_QUEUE | QUEUE_EXPIRED      | 1000000 | 600 | false | large_discard critical
            EXCHANGE      | UNROUTABLE         | 1000000 | 0   | true  | large_discard critical
            DELETED_QUEUE | QUEUE_LOST         | 1       | 600 | false | messages_lost critical
            QUEUE         | CORRUPT            | 1       | 600 | false | messages_lost critical
            QUEUE         | TARGET_MISSING     | 1       | 0   | true  | messages_lost warning
            QUEUE         | EXPIRED            | 9       | 0   | true  | discarding warning
            EXCHANGE      | UNROUTABLE         | 9       | 0   | true  | unroutable warning
            DELETED_QUEUE | EXPIRED            | 9       | 0   | true  | recent_discards info
            QUEUE         | EXPIRED            | 9       | 0   | false | recent_discards info
            QUEUE         | REFUSED            | 1000000 | 59  | false | queue_full warning
            QUEUE         | REFUSED            | 1000000 | 60  | false | recent_discards info
            QUEUE         | DUPLICATE          | 1000000 | 0   | false | ''
            EXCHANGE      | RETURNED           | 1000000 | 0   | false | ''
            DELETED_QUEUE | QUEUE_AUTO_DELETED | 1000000 | 0   | false | ''
            """)
    void ratesEachReason(
            DiscardKey.Type type, MessageOutcome reason, long count, long idle, boolean isSustained, String expected) {
        assertThat(find(total(key(type, "orders", reason), count, count, idle, isSustained)))
                .map(finding -> finding.kind().word() + " " + finding.toObject().severity())
                .isEqualTo(expected.isEmpty() ? List.of() : List.of(expected));
    }

    @Test
    void countsRecentUnintendedDiscardsAlsoOfQueuesThatAreNotDiagnosed() {
        long now = clock.currentTimeMillis();
        DiscardKey undiagnosed = key(DiscardKey.Type.QUEUE, "jobs", MessageOutcome.REJECTED);
        List<DiscardTotal> totals = List.of(
                new DiscardTotal(undiagnosed, 1, 1, false, 1, now, now, false, false, false, null, null),
                total(key(DiscardKey.Type.QUEUE, "occasional", MessageOutcome.REJECTED), 1, 1, 200, false),
                total(key(DiscardKey.Type.QUEUE, "past", MessageOutcome.EXPIRED), 1, 1, 301, false),
                total(key(DiscardKey.Type.QUEUE, "acknowledged", MessageOutcome.MAXLEN), 0, 0, 0, true),
                total(key(DiscardKey.Type.QUEUE, "deduplicated", MessageOutcome.DUPLICATE), 1, 1, 0, false));
        DiscardHistory history = () -> new DiscardHistory.Snapshot(totals, Set.of());

        assertThat(new DiscardProblems(history, () -> DefinitionsImage.EMPTY, clock)
                        .countDiscarding(Duration.ofMinutes(5)))
                .isEqualTo(Map.of(MessageOutcome.REJECTED, 2L));
    }

    @ParameterizedTest
    @CsvSource({"CORRUPT, 1", "TARGET_MISSING, 0"})
    void listsOnlyCorruptionForAQueueThatIsNotDiagnosed(MessageOutcome reason, int findings) {
        long now = clock.currentTimeMillis();
        DiscardKey key = key(DiscardKey.Type.QUEUE, "jobs", reason);

        assertThat(find(new DiscardTotal(key, 1, 1, false, 1, now, now, false, false, false, null, null)))
                .hasSize(findings);
    }

    @Test
    void saysThatLossesWereOmitted() {
        DiscardHistory history = () -> new DiscardHistory.Snapshot(List.of(), Set.of(new VhostName("shop")));

        assertThat(new DiscardProblems(history, () -> DefinitionsImage.EMPTY, clock).find())
                .map(Finding::toObject)
                .singleElement()
                .matches(object ->
                        "shop".equals(object.vhost()) && object.evidence().contains("omitted"));
    }

    @Test
    void aRingBufferThatDiscardsAMillionPerHourIsNoLargeLoss() {
        long burst = 1_000_000 * DiscardTotal.BURST_MILLIS / HOUR;

        assertThat(find(total(key(DiscardKey.Type.QUEUE, "ring", MessageOutcome.MAXLEN), 1_000_000, burst, 0, true)))
                .map(Finding::kind)
                .containsExactly(ProblemKind.DISCARDING);
    }

    @Test
    void aLargeLossThatContinuesIsNotEndedByAnAcknowledgement() {
        assertThat(find(total(key(DiscardKey.Type.QUEUE, "ring", MessageOutcome.MAXLEN), 90_000, 20_000, 0, true)))
                .map(finding -> finding.toObject().nextStep())
                .singleElement()
                .matches(step -> step.command() == null && step.text().contains("silence it"));
    }

    @Test
    void aQueueHasOneFindingThatNamesEveryReason() {
        List<Finding> findings = find(
                total(key(DiscardKey.Type.QUEUE, "-it's", MessageOutcome.REFUSED), 2, 2, 120, false),
                total(key(DiscardKey.Type.QUEUE, "-it's", MessageOutcome.MAXLEN), 500_000, 500_000, 5, false));

        assertThat(findings).map(Finding::kind).containsExactly(ProblemKind.LARGE_DISCARD);
        AffectedObject queue = findings.get(0).toObject();
        assertThat(queue.reason()).isEqualTo("maxlen");
        assertThat(queue.evidence())
                .startsWith("Discarded 500,000 messages, most recently 5 seconds ago: over the length limit"
                        + " (max-length = 10 in policy 'caps'). Refused 2 messages");
        assertThat(queue.nextStep().command())
                .isEqualTo("leveretctl acknowledge_discards -p 'my shop' --kind large_discard -- '-it'\\''s'");
    }
}
