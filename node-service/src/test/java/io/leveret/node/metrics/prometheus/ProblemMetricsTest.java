package io.leveret.node.metrics.prometheus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.NodeName;
import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemList;
import io.leveret.node.metrics.prometheus.ProblemSeries.Row;
import io.leveret.node.runtime.SystemClock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ProblemMetricsTest {
    private static final String SELF = "rabbit@a";
    private static final String PEER = "rabbit@b";
    private static final Problem NO_CONSUMER = problem(ProblemKind.NO_CONSUMER, "orders");
    private static final Row NO_CONSUMER_ROW = new Row("no_consumer", "critical", "", 1);

    private final ProblemSeries series = new ProblemSeries(SELF);

    @Test
    void aHealthyClusterHasAZeroForEachKind() {
        assertThat(series.update(complete(), 0))
                .hasSize(ProblemKind.values().length)
                .allMatch(row -> row.count() == 0);
    }

    @Test
    void aSymptomCarriesItsCause() {
        Problem down = problem(ProblemKind.NODE_DOWN, PEER, problem(ProblemKind.QUEUE_DOWN, "orders"));
        assertThat(series.update(complete(down), 0))
                .filteredOn(row -> row.count() > 0)
                .containsExactly(
                        new Row("node_down", "warning", "", 1), new Row("queue_down", "critical", "node_down", 1));
    }

    @Test
    void onlyTheAffectedNodeExportsItsAlarm() {
        ProblemList list = complete(problem(ProblemKind.DISK_ALARM, PEER));
        assertThat(series.update(list, 0)).contains(new Row("disk_alarm", "critical", "", 0));
        assertThat(new ProblemSeries(PEER).update(list, 0)).contains(new Row("disk_alarm", "critical", "", 1));
    }

    @Test
    void anIncompleteListKeepsAVanishedProblemForAWhileAndReportsNoZero() {
        ProblemList incomplete = new ProblemList(List.of(), List.of(PEER), 0);
        series.update(complete(NO_CONSUMER), 0);

        assertThat(series.update(incomplete, 1))
                .contains(NO_CONSUMER_ROW)
                .noneMatch(row -> row.kind().equals("growing"));
        assertThat(series.update(incomplete, ProblemSeries.HOLD.toNanos())).contains(NO_CONSUMER_ROW);
        assertThat(series.update(incomplete, 1 + ProblemSeries.HOLD.toNanos()))
                .noneMatch(row -> row.kind().equals("no_consumer"));
    }

    @Test
    void aCompleteListEndsAProblemImmediately() {
        series.update(complete(NO_CONSUMER), 0);
        assertThat(series.update(complete(), 1)).contains(new Row("no_consumer", "critical", "", 0));
    }

    @Test
    void aScrapeUsesThePreviousListWhileCollectingHangsAndNoneAfterAFailure() throws Exception {
        var next = new AtomicReference<>(CompletableFuture.completedFuture(complete(NO_CONSUMER)));
        AtomicInteger collections = new AtomicInteger();
        ProblemMetrics metrics = new ProblemMetrics(
                query -> {
                    CompletableFuture<ProblemList> list = next.get();
                    collections.incrementAndGet();
                    return list.join();
                },
                window -> Map.of(),
                new NodeName(SELF),
                new SystemClock());
        await().until(() -> metrics.sample() != null);

        next.set(new CompletableFuture<>());
        await().until(() -> metrics.sample() != null && next.get().getNumberOfDependents() > 0);
        int started = collections.get();
        assertThat(metrics.sample().rows()).contains(NO_CONSUMER_ROW);
        assertThat(collections).hasValue(started);

        next.get().completeExceptionally(new IllegalStateException("a test"));
        await().until(() -> metrics.sample() == null);
    }

    private static ProblemList complete(Problem... problems) {
        return new ProblemList(List.of(problems), List.of(), 0);
    }

    private static Problem problem(ProblemKind kind, String name, Problem... symptoms) {
        String severity = kind.severity().word();
        NextStep step = NextStep.of(kind.nextStep());
        var object = new AffectedObject(kind.scope().word(), null, name, severity, null, null, 0, "", step);
        return new Problem(kind.word(), severity, "", null, 1, List.of(object), "", step, List.of(symptoms));
    }
}
