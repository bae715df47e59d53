package io.leveret.admin.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.PageClient;
import io.leveret.admin.fixture.Samples;
import io.leveret.admin.web.text.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import tools.jackson.databind.node.ObjectNode;

class StatisticsSamplerTest extends AdminTest {
    @Autowired
    private StatisticsSampler statistics;

    @Autowired
    private StatisticsRepository samples;

    @Autowired
    private ScheduledTaskHolder scheduled;

    @BeforeEach
    void empty() {
        samples.deleteAll();
    }

    /** The tests replace the scheduler, so this one checks that the admin schedules the measurement. */
    @Test
    void aSampleIsTakenEveryFiveSeconds() {
        assertThat(scheduled.getScheduledTasks())
                .extracting(ScheduledTask::getTask)
                .filteredOn(task -> task.toString().endsWith("StatisticsSampler.poll"))
                .singleElement(InstanceOfAssertFactories.type(FixedDelayTask.class))
                .returns(Duration.ofSeconds(5), FixedDelayTask::getIntervalDuration);
    }

    @ParameterizedTest
    @CsvSource({"2999, 6", "3000, 3", "50000, 2"})
    void manyQueuesAreReadLessOften(int queues, int samplesInSixTurns) {
        ObjectNode overview = (ObjectNode) Json.toTree(Samples.overview());
        overview.withObjectProperty("object_totals").put("queues", queues);
        NODE.shows("/overview", overview);
        int before = statistics.samplesForLast(Duration.ofMinutes(10)).size();
        for (int turn = 0; turn < 6; turn++) {
            statistics.poll();
        }
        assertThat(statistics.samplesForLast(Duration.ofMinutes(10))).hasSize(before + samplesInSixTurns);
    }

    @Test
    void theChartsKeepTheMarkOfANodeThatHasReturned() throws Exception {
        PageClient browser = PageClient.loggedIn(port, "guest");
        statistics.poll();
        String page = "";
        for (boolean isRunning : List.of(true, false, false, true)) {
            NODE.shows("/nodes", List.of(Samples.node(Samples.N1, true), Samples.node("flaky@localhost", isRunning)));
            clearCaches();
            page = browser.get("/").body();
        }
        // Each of the two charts has one mark, however often the node was seen down.
        assertThat(page.split("flaky down at ", -1)).hasSize(3);
    }

    @Test
    void theChartsDropTheMarksThatOnlyAnIsolatedNodeReported() throws Exception {
        PageClient browser = PageClient.loggedIn(port, "guest");
        statistics.poll();
        List<Boolean> isMarked = new ArrayList<>();
        for (boolean isReachable : List.of(true, false, true)) {
            NODE.shows(
                    "/nodes",
                    List.of(
                            Samples.node("isolated@localhost", true),
                            Samples.node("healthy@localhost", isReachable),
                            Samples.node("other@localhost", isReachable)));
            clearCaches();
            isMarked.add(browser.get("/").body().contains("healthy down at "));
        }
        assertThat(isMarked).containsExactly(false, true, false);
    }

    @Test
    void samplesAreStoredAtMostOnceAMinute() {
        int before = statistics.samplesForLast(Duration.ofMinutes(10)).size();
        statistics.poll();
        statistics.poll();
        List<StatisticsSample.Sample> recent = statistics.samplesForLast(Duration.ofMinutes(10));
        assertThat(recent.size()).isGreaterThanOrEqualTo(before + 2);
        StatisticsSample.Sample last = recent.get(recent.size() - 1);
        assertThat(last.ready()).isEqualTo(12_580);
        assertThat(last.unacked()).isEqualTo(9);
        assertThat(last.published()).isEqualTo(70.0);
        assertThat(samples.count()).isLessThanOrEqualTo(1);
    }

    @Test
    void longSpansShowStoredSamplesUntilTheyExpire() {
        StatisticsSample.Sample now = measured();
        samples.save(new StatisticsSample(at(now, Duration.ofMinutes(30))));
        samples.save(new StatisticsSample(at(now, Duration.ofHours(3))));
        assertThat(statistics.samplesForLast(Duration.ofHours(1))).hasSize(1);
        assertThat(statistics.samplesForLast(Duration.ofDays(1))).hasSize(2);
        samples.deleteOlderThan(now.takenAt().minus(Duration.ofHours(1)));
        assertThat(statistics.samplesForLast(Duration.ofDays(1))).hasSize(1);
    }

    @Test
    void noSampleIsTakenWithoutAnAnswer() {
        int before = statistics.samplesForLast(Duration.ofMinutes(10)).size();
        NODE.on("GET /overview", request -> FakeNode.refused(503, "unavailable", "no majority"));
        statistics.poll();
        assertThat(statistics.samplesForLast(Duration.ofMinutes(10))).hasSize(before);
    }

    private StatisticsSample.Sample measured() {
        statistics.poll();
        samples.deleteAll();
        List<StatisticsSample.Sample> recent = statistics.samplesForLast(Duration.ofMinutes(10));
        return recent.get(recent.size() - 1);
    }

    private static StatisticsSample.Sample at(StatisticsSample.Sample sample, Duration before) {
        return new StatisticsSample.Sample(sample.takenAt().minus(before), 1, 2, 3, 4, 5);
    }
}
