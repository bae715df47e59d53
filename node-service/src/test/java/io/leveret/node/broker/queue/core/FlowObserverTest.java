package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.Diagnosis;
import io.leveret.model.view.DiagnosisKind;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.diagnosis.ConsumerHistory;
import io.leveret.node.broker.diagnosis.FlowDiagnoser;
import io.leveret.node.broker.diagnosis.FlowSnapshot;
import io.leveret.node.broker.diagnosis.QueueContext;
import io.leveret.node.broker.diagnosis.RecentDiscards;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.SubscriptionOptions;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The diagnoses of a real leader on a manual clock, with the default period of one minute. */
class FlowObserverTest {
    private static final Map<String, Object> RETRY_QUEUE =
            Map.of("x-message-ttl", 3_600_000, "x-dead-letter-exchange", "work");

    private final LeaderFixture queue = new LeaderFixture();
    private final Set<DiagnosisKind> silenced = EnumSet.noneOf(DiagnosisKind.class);
    private boolean receivesDeadLetters;
    private ConsumerHistory recorded = ConsumerHistory.NONE;

    /** A client that settles its deliveries in order. */
    private final class Worker {
        final LeaderFixture.Client client;
        int settled;

        Worker(String name, int prefetch, boolean isPassive) {
            client = queue.client(
                    new SubscriptionOptions(
                                    "10.0.0.5:4711 -> broker (1)/t", "t", false, false, prefetch, isPassive, Map.of())
                            .withClientName(name),
                    queue.loop);
        }

        void settle(int count, Settlement settlement) {
            for (int i = 0; i < count && settled < client.got.size(); i++) {
                long number = ++settled;
                queue.inside(() -> client.subscription.settle(number, number, settlement));
            }
        }

        void ack(int count) {
            settle(count, Settlement.ACK);
        }

        void get(int count) {
            for (int i = 0; i < count; i++) {
                queue.inside(() -> queue.leader.get(client.subscription));
            }
        }

        void close() {
            queue.inside(client.subscription::close);
        }
    }

    private Worker consumer(int prefetch) {
        return new Worker("mailer-6", prefetch, false);
    }

    private void publish(int count) {
        queue.publish(Collections.nCopies(count, "m").toArray(String[]::new));
    }

    private void pass(long seconds) {
        queue.loop.advanceMillis(seconds * 1_000);
    }

    private void eachSecond(int seconds, IntConsumer action) {
        for (int second = 0; second < seconds; second++) {
            action.accept(second);
            pass(1);
        }
    }

    private void neverDiagnosed(int seconds, IntConsumer action) {
        eachSecond(
                seconds,
                action.andThen(
                        second -> assertThat(text()).as("second %d", second).isNull()));
    }

    private Diagnosis diagnosis() {
        AtomicReference<FlowSnapshot> flow = new AtomicReference<>();
        queue.inside(() -> flow.set(queue.leader.flow()));
        return flow.get() == null
                ? null
                : FlowDiagnoser.diagnose(
                        flow.get(),
                        new QueueContext(
                                receivesDeadLetters,
                                recorded,
                                0,
                                silenced::contains,
                                discards -> silenced.contains(DiagnosisKind.DISCARDING)));
    }

    private String text() {
        Diagnosis diagnosis = diagnosis();
        return diagnosis == null ? null : diagnosis.text();
    }

    private void grow(int seconds, Worker worker) {
        eachSecond(seconds, second -> {
            publish(10);
            worker.ack(1);
        });
    }

    // Growth

    @Test
    void steadyGrowthIsDiagnosedWithoutPollingAndClearsWhenTheBacklogDrains() {
        Worker worker = consumer(1);
        grow(95, worker);
        assertThat(diagnosis())
                .isEqualTo(new Diagnosis("growing", "warning", "growing by 9/s: its only consumer has prefetch 1", 60));

        grow(1_800, worker);
        eachSecond(45, second -> worker.ack(1));
        neverDiagnosed(900, second -> worker.ack(1));
    }

    @Test
    void growthNamesItsMostLikelyCause() {
        Worker unlimited = consumer(0);
        grow(100, unlimited);
        assertThat(text()).isEqualTo("growing by 9/s: mailer-6 has no prefetch limit, and holds 900 messages");

        unlimited.close();
        Worker first = consumer(10);
        grow(20, first);
        assertThat(text()).isEqualTo("growing by 9/s: its only consumer does not keep up");

        consumer(10);
        assertThat(text()).endsWith("its 2 consumers do not keep up");
        queue.configure(Map.of("x-single-active-consumer", true));
        assertThat(text()).endsWith("only one of its 2 consumers is active");
    }

    @Test
    void growthBehindOneLongJobNamesItsClient() {
        consumer(1);
        eachSecond(230, second -> publish(second % 5 == 0 ? 1 : 0));
        assertThat(text()).isEqualTo("growing by 12/min: mailer-6 has not acked for 3 minutes");
    }

    @Test
    void burstsThatPileUpAreGrowth() {
        Worker worker = consumer(10);
        eachSecond(420, second -> {
            publish(second % 30 == 0 ? 300 : 0);
            worker.ack(5);
        });

        assertThat(text()).isEqualTo("growing by 5/s: its only consumer does not keep up");
    }

    @ParameterizedTest
    @CsvSource({"10, 2, 50", "30, 1, 290", "120, 60, 19", "600, 30, 190", "3600, 60, 500"})
    void burstsThatDrainAreHealthy(int everySeconds, int forSeconds, int perSecond) {
        Worker worker = consumer(10);
        neverDiagnosed(3_600, second -> {
            publish(second % everySeconds < forSeconds ? perSecond : 0);
            worker.ack(10);
        });
    }

    @Test
    void aRandomLoadAtNinetyPercentIsHealthy() {
        Random random = new Random(1);
        Worker worker = consumer(10);
        neverDiagnosed(7_200, second -> {
            publish(random.nextInt(19));
            worker.ack(10);
        });
    }

    @Test
    void aConsumerThatAcksSteadilyWithAFullWindowIsHealthy() {
        publish(5_000);
        Worker worker = consumer(50);
        neverDiagnosed(1_800, second -> {
            publish(second % 20 == 0 ? 1 : 0);
            worker.ack(second % 20 == 0 ? 1 : 0);
        });
    }

    // No consumer

    @Test
    void waitingMessagesNeedAConsumerButAnEmptyQueueDoesNot() {
        queue.inside(queue.leader::start);
        neverDiagnosed(1_140, second -> {});
        publish(14_000);
        pass(59);
        assertThat(text()).isNull();
        pass(1);
        assertThat(diagnosis())
                .isEqualTo(new Diagnosis("no_consumer", "critical", "no consumer for 20 minutes", 1_200));

        consumer(1).close();
        assertThat(text()).isNull();
        pass(3 * 86_400);
        assertThat(text()).isEqualTo("no consumer for 3 days");
        queue.inside(queue.leader::purge);
        publish(1);
        assertThat(text()).isNull();
    }

    @Test
    void anOperatorsGetDoesNotHideTheProblem() {
        publish(2);
        pass(120);
        LeaderFixture.Client operator = queue.client(SubscriptionOptions.forInspection(), queue.loop);
        queue.inside(() -> queue.leader.get(operator.subscription));
        queue.inside(operator.subscription::close);

        assertThat(text()).isEqualTo("no consumer for 2 minutes");
    }

    @Test
    void aQueueThatIsPolledIsHealthyUntilThePollsFallBehindOrStop() {
        Worker poller = new Worker("cron", 0, true);
        neverDiagnosed(1_800, second -> {
            publish(second % 10 == 0 ? 1 : 0);
            poller.get(second % 240 == 0 ? 30 : 0);
            poller.ack(30);
        });
        eachSecond(120, second -> {
            publish(3);
            poller.get(1);
            poller.ack(1);
        });
        assertThat(text()).isEqualTo("growing by 2/s: it has no consumer, and is not polled fast enough");

        pass(300);
        assertThat(text()).isEqualTo("no consumer for 5 minutes");
    }

    @Test
    void aFederationLinkMayStayAwayWhileItsOwnQueueIsBusy() {
        publish(1_000);
        SubscriptionOptions link =
                new SubscriptionOptions("id", "federation-link", false, false, 10, false, Map.of("x-priority", -1));
        queue.inside(queue.client(link, queue.loop).subscription::close);
        neverDiagnosed(300, second -> {});

        assertThat(text()).isEqualTo("no consumer for 5 minutes");
    }

    @Test
    void aDeadLetterQueueNeedsNoConsumerButMustNotGrowSteadily() {
        receivesDeadLetters = true;
        publish(14_000);
        consumer(1).close();
        neverDiagnosed(3_600, second -> publish(second % 900 == 0 ? 100 : 0));

        eachSecond(120, second -> publish(2));
        assertThat(text()).isEqualTo("growing by 2/s: it receives dead letters, and has no consumer");
        assertThat(diagnosis().isCritical()).isFalse();
    }

    @Test
    void aRetryQueueNeedsNoConsumerWhileItFills() {
        queue.configure(RETRY_QUEUE);
        neverDiagnosed(1_800, second -> publish(2));
    }

    @Test
    void aWorkQueueWithATtlThatReceivesRetriesStillNeedsItsConsumers() {
        receivesDeadLetters = true;
        queue.configure(RETRY_QUEUE);
        Worker worker = consumer(1);
        pass(900);
        worker.close();
        publish(1);
        pass(60);

        assertThat(text()).isEqualTo("no consumer for 1 minute");
    }

    @Test
    void aQueueWithATtlNeedsConsumersOnceOneHasAcked() {
        queue.configure(RETRY_QUEUE);
        publish(2);
        Worker worker = consumer(1);
        worker.ack(1);
        worker.close();
        pass(60);
        assertThat(text()).isEqualTo("no consumer for 1 minute");

        queue.failOver(QueueSettings.of(RETRY_QUEUE, Map.of()));
        neverDiagnosed(60, second -> {});
        assertThat(text()).isNull();
        recorded = ConsumerHistory.BRIEF;
        assertThat(text()).isEqualTo("no consumer for at least 1 minute");
    }

    @Test
    void drainingADeadLetterQueueDoesNotMakeItAWorkQueue() {
        receivesDeadLetters = true;
        queue.configure(Map.of("x-dead-letter-exchange", "dlx"));
        publish(200);
        Worker operator = consumer(1);
        eachSecond(120, second -> operator.ack(1));
        operator.close();
        neverDiagnosed(600, second -> {});
    }

    @Test
    void aSilencedBatchQueueMayFillButItsConsumerMustNotHang() {
        silenced.add(DiagnosisKind.NO_CONSUMER);
        neverDiagnosed(600, second -> publish(5));
        consumer(10);
        pass(60);
        assertThat(diagnosis().kind()).isEqualTo("stuck_consumer");
    }

    // Stuck consumers

    @Test
    void theClientThatHoldsMostIsNamed() {
        publish(52);
        Worker worker = consumer(50);
        new Worker(null, 2, false);
        pass(59);
        assertThat(text()).isNull();
        pass(181);
        assertThat(diagnosis())
                .isEqualTo(new Diagnosis(
                        "stuck_consumer",
                        "critical",
                        "mailer-6 has held 50 messages for 4 minutes without an ack, like 1 other consumer",
                        240));

        worker.ack(1);
        assertThat(text()).isEqualTo("the client at 10.0.0.5:4711 has held 2 messages for 4 minutes without an ack");
        assertThat(diagnosis().isCritical()).isFalse();
    }

    @Test
    void idleTimeIsNotHeldTime() {
        consumer(10);
        pass(3_600);
        publish(5);
        neverDiagnosed(60, second -> {});
        assertThat(text()).startsWith("mailer-6 has held 5 messages for 1 minute");
    }

    @Test
    void longJobsAreAllowedOneAtATimeAndOnceTheyAreUsual() {
        publish(100);
        Worker worker = consumer(1);
        for (int jobSeconds : List.of(290, 500, 900, 10, 1_200)) {
            neverDiagnosed(jobSeconds, second -> {});
            worker.ack(1);
        }
        pass(2_400);

        assertThat(text()).isEqualTo("mailer-6 has held 1 message for 40 minutes without an ack");
    }

    @Test
    void aWorkerThatHasAckedMayRunALongJobWithOthersPrefetched() {
        publish(1_000);
        Worker worker = consumer(250);
        worker.ack(1);
        neverDiagnosed(300, second -> {});

        assertThat(text()).isEqualTo("mailer-6 has held 250 messages for 5 minutes without an ack");
        assertThat(diagnosis().isCritical()).isTrue();
    }

    @Test
    void scheduledTasksAreNotCriticalWhileNothingElseWaits() {
        publish(3);
        consumer(10).ack(1);
        pass(600);

        assertThat(diagnosis().kind()).isEqualTo("stuck_consumer");
        assertThat(diagnosis().isCritical()).isFalse();
    }

    @Test
    void aVeryLongJobDoesNotHideTheNextHang() {
        publish(10);
        Worker worker = consumer(1);
        pass(86_400);
        worker.ack(1);
        pass(3_600);

        assertThat(text()).isEqualTo("mailer-6 has held 1 message for 60 minutes without an ack");
    }

    @Test
    void aConsumerThatTakesNothingIsStuck() {
        Worker worker = consumer(10);
        queue.inside(worker.client.subscription::pause);
        pass(3_600);
        publish(14_000);
        neverDiagnosed(300, second -> {});

        assertThat(text()).isEqualTo("mailer-6 has taken no message for 5 minutes");
    }

    @Test
    void aCancelledConsumerThatKeepsItsMessagesIsStuck() {
        publish(2);
        queue.inside(consumer(10).client.subscription::cancel);
        pass(60);

        assertThat(text()).startsWith("mailer-6 has held 2 messages");
    }

    @Test
    void waitingConsumersAreNotStuck() {
        queue.configure(Map.of("x-single-active-consumer", true));
        publish(1_000);
        Worker active = consumer(10);
        consumer(10);
        neverDiagnosed(600, second -> active.ack(1));
    }

    // Redelivery loops

    @Test
    void aMessageThatIsRequeuedAgainAndAgainIsALoopUntilItLeaves() {
        publish(10);
        Worker worker = consumer(1);
        neverDiagnosed(60, second -> worker.settle(10, Settlement.RETURN));
        eachSecond(61, second -> worker.settle(10, Settlement.RETURN));
        assertThat(text())
                .isEqualTo("redelivery loop: the same message was requeued 1,210 times in 2 minutes, last by mailer-6");

        worker.ack(1);
        assertThat(text()).isNull();
    }

    @Test
    void aConsumerThatCrashesOnAMessageIsALoop() {
        publish(10);
        for (int i = 0; i < 8; i++) {
            consumer(5).close();
            pass(10);
        }

        assertThat(diagnosis().kind()).isEqualTo("redelivery_loop");
    }

    @Test
    void messagesThatSucceedAfterSomeRequeuesAreNoLoop() {
        publish(1_000);
        Worker worker = consumer(1);
        neverDiagnosed(600, second -> {
            worker.settle(6, Settlement.REQUEUE);
            worker.ack(1);
        });
    }

    @Test
    void delayedRetriesAreNeitherALoopNorABacklog() {
        queue.configure(
                Map.of("x-delayed-retry-type", "all", "x-delayed-retry-min", 5_000, "x-delayed-retry-max", 5_000));
        publish(3);
        Worker worker = consumer(10);
        neverDiagnosed(300, second -> worker.settle(10, Settlement.REQUEUE));

        queue.configure(Map.of("x-delayed-retry-type", "all", "x-delayed-retry-min", 3_600_000));
        neverDiagnosed(300, second -> {
            publish(5);
            worker.settle(10, Settlement.REQUEUE);
        });
        worker.close();
        neverDiagnosed(300, second -> {});
    }

    // Discards

    @Test
    void onlySustainedDiscardsAreDiagnosed() {
        queue.configure(Map.of("x-max-length", 10));
        Worker worker = consumer(1);
        publish(500);
        neverDiagnosed(3_700, second -> worker.ack(1));

        grow(65, worker);
        assertThat(diagnosis().kind()).isEqualTo("discarding");
        assertThat(text()).isEqualTo("discarded 575 messages in 1 minute: over the length limit");

        eachSecond(61, second -> worker.ack(1));
        assertThat(text()).isNull();
    }

    @Test
    void discardsNeitherHideTheirCauseNorAreHiddenByItsSilence() {
        queue.configure(Map.of("x-max-length", 10));
        eachSecond(90, second -> publish(1));
        assertThat(text()).startsWith("no consumer for 1 minute; discarded 80 messages");

        silenced.add(DiagnosisKind.NO_CONSUMER);
        assertThat(diagnosis().kind()).isEqualTo("discarding");
        silenced.add(DiagnosisKind.DISCARDING);
        assertThat(text()).isNull();
    }

    @Test
    void refusedPublishesAreNotDiagnosedAsDiscards() {
        assertThat(FlowDiagnoser.isSustained(
                        new RecentDiscards(MessageOutcome.REFUSED, 99, 9_000, 9_000, 0, null, null), 1_000))
                .isFalse();
    }

    // What is not known

    @Test
    void aNewLeaderSaysOnlyWhatItHasSeen() {
        publish(10);
        pass(3_600);
        queue.failOver(QueueSettings.NONE);
        neverDiagnosed(60, second -> {});
        assertThat(text()).isEqualTo("no consumer for at least 1 minute");

        consumer(1).close();
        pass(120);
        assertThat(text()).isEqualTo("no consumer for 2 minutes");
    }

    @Test
    void aQueueInATimedPauseHasNoDiagnosis() {
        queue.set(ServingState.Reason.PAUSED, true);
        neverDiagnosed(600, second -> publish(5));
        queue.set(ServingState.Reason.PAUSED, false);
        neverDiagnosed(60, second -> {});

        assertThat(text()).isEqualTo("no consumer for at least 1 minute");
    }

    @Test
    void aPassiveQueueHasNoDiagnosis() {
        queue.set(ServingState.Reason.NO_MAJORITY, true);
        neverDiagnosed(600, second -> publish(5));
        queue.set(ServingState.Reason.NO_MAJORITY, false);
        neverDiagnosed(60, second -> {});

        assertThat(text()).isEqualTo("no consumer for at least 1 minute");
    }

    @Test
    void aPolicyChangesThePeriodOrTurnsDiagnosesOff() {
        publish(1);
        pass(600);
        for (int millis : List.of(0, 601_000, 600_000)) {
            queue.inside(() -> queue.leader.configure(QueueSettings.of(Map.of(), Map.of("diagnosis-period", millis))));
            assertThat(diagnosis() != null).isEqualTo(millis == 600_000);
        }
    }
}
