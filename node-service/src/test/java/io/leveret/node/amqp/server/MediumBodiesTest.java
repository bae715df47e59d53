package io.leveret.node.amqp.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.runtime.ManualExecutor;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class MediumBodiesTest {
    private static final int BODY = 512 << 10;

    private final ManualExecutor loop = new ManualExecutor();
    private final PublishBacklog intake = new PublishBacklog(Long.MAX_VALUE, Long.MAX_VALUE, () -> false);
    private final MediumBodies bodies = new MediumBodies(BODY);

    private final class Publisher implements BodyBudget.BodyListener {
        final PublishWindow window = new PublishWindow(intake.share());
        final ReadingGate reading = new ReadingGate(new EmbeddedChannel(), window);
        final BodyBudget budget = new BodyBudget(new LargeBodies(0, intake, loop), bodies, loop, reading, window);
        final BodyBudget.Reservation reservation;
        boolean isGranted;

        Publisher(int bytes) {
            reservation = budget.reserve(bytes, this);
        }

        @Override
        public void bodyGranted() {
            isGranted = true;
        }

        @Override
        public void bodyRefused() {
            throw new AssertionError("refused");
        }

        void publish() {
            reservation.release();
            window.add(BODY);
            budget.settle();
            loop.runAll();
        }

        void answer() {
            window.remove(1, BODY);
            budget.settle();
            loop.runAll();
        }
    }

    @Test
    void aBodyWaitsUntilAnEarlierOneIsAnswered() {
        Publisher first = new Publisher(BODY);
        Publisher second = new Publisher(BODY);
        Publisher third = new Publisher(BODY);
        first.publish();
        assertThat(second.reading.isReading()).isFalse();
        assertThat(second.isGranted).isFalse();
        assertThat(new Publisher(BodyBudget.SMALL_BODY_BYTES).isGranted).isTrue();
        first.answer();
        assertThat(second.reading.isReading()).isTrue();
        assertThat(second.isGranted).isTrue();
        assertThat(third.isGranted).isFalse();
    }

    @Test
    void aConnectionDoesNotWaitForItsOwnAnsweredPublish() {
        Publisher only = new Publisher(BODY);
        only.publish();
        only.budget.reserve(BODY, only);
        assertThat(only.reading.isReading()).isFalse();
        only.answer();
        assertThat(only.reading.isReading()).isTrue();
    }

    @Test
    void aStalledClientOrQueueOnlyDelaysTheOthers() {
        new Publisher(BODY);
        Publisher unanswered = new Publisher(BODY);
        Publisher last = new Publisher(BODY);
        loop.advanceMillis(MediumBodies.COUNTED_NANOS / 1_000_000);
        assertThat(unanswered.isGranted).isTrue();
        unanswered.publish();
        assertThat(last.isGranted).isFalse();
        loop.advanceMillis(MediumBodies.COUNTED_NANOS / 1_000_000);
        assertThat(last.isGranted).isTrue();
    }

    @Test
    void aBodyThatIsAbandonedWhileItWaitsPassesItsTurnOn() {
        Publisher first = new Publisher(BODY);
        Publisher abandoned = new Publisher(BODY);
        Publisher last = new Publisher(BODY);
        abandoned.reservation.release();
        first.publish();
        first.answer();
        assertThat(abandoned.isGranted).isFalse();
        assertThat(abandoned.reading.isReading()).isTrue();
        assertThat(last.isGranted).isTrue();
    }
}
