package io.leveret.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.auth.AuthFixtures;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.LoginThrottle;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.definitions.InMemoryDefinitions;
import io.leveret.node.runtime.ManualExecutor;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Delayed answers to failed logins, in simulated time. */
class LoginDelayTest {
    private static final long USUAL = TimeUnit.SECONDS.toNanos(3);

    private final ManualExecutor loop = new ManualExecutor();
    private final Authenticator authenticator = new Authenticator(
            new Permissions(new InMemoryDefinitions()),
            Runnable::run,
            AuthFixtures.internalChain(Set.of()),
            loop,
            loop);
    private final LoginThrottle throttle = authenticator.throttle();
    private final List<String> seen = new ArrayList<>();

    private void runTo(long nanos) {
        loop.advanceNanos(nanos - loop.nanoTime());
    }

    private LoginDelay answer() {
        return new LoginDelay(authenticator, InetAddress.getLoopbackAddress(), loop, loop);
    }

    private void fail(LoginDelay held, long usualNanos) {
        throttle.recordFailure("u", InetAddress.getLoopbackAddress(), loop.nanoTime());
        held.delayLoginFailure("u", usualNanos, () -> seen.add("answered"), () -> seen.add("closed at once"));
    }

    @Test
    void aPlainCloseIsDelayedByThreeSecondsAndAnErrorMessageIsNot() {
        fail(answer(), 0);
        assertThat(seen).containsExactly("answered");
        fail(answer(), USUAL);
        runTo(USUAL - 1);
        assertThat(seen).hasSize(1);
        runTo(USUAL);
        assertThat(seen).hasSize(2);
    }

    @Test
    void sequentialGuessesGetFewAnswersPerMinute() {
        int answers = 0;
        while (loop.nanoTime() < TimeUnit.MINUTES.toNanos(10)) {
            LoginDelay held = answer();
            int before = seen.size();
            fail(held, 0);
            assertThat(loop.advanceUntil(() -> seen.size() > before, 60_000)).isTrue();
            held.cancel();
            answers++;
        }
        // One failure is forgiven every three seconds, which limits the rate in the long run.
        assertThat(answers).isLessThan(20 + 10 * 60 / 3 + 20);
        assertThat(throttle.delayedCount()).isZero();
    }

    @Test
    void concurrentDelayedAnswersAreBounded() {
        List<LoginDelay> all = new ArrayList<>();
        for (int i = 0; i < LoginThrottle.MAX_DELAYED_PER_ADDRESS + 10; i++) {
            LoginDelay held = answer();
            all.add(held);
            fail(held, USUAL);
        }
        assertThat(seen).containsOnly("closed at once").hasSize(10);
        assertThat(throttle.delayedCount()).isEqualTo(LoginThrottle.MAX_DELAYED_PER_ADDRESS);
        runTo(USUAL + LoginThrottle.MAX_EXTRA_DELAY_NANOS + 1_000);
        assertThat(seen).hasSize(LoginThrottle.MAX_DELAYED_PER_ADDRESS + 10);
        all.forEach(LoginDelay::cancel);
        all.forEach(LoginDelay::cancel);
        assertThat(throttle.delayedCount()).isZero();
    }

    @Test
    void aClientThatDisconnectsFreesItsPlaceAndGetsNoAnswer() {
        LoginDelay held = answer();
        fail(held, USUAL);
        held.cancel();
        runTo(2 * USUAL);
        assertThat(seen).isEmpty();
        assertThat(throttle.delayedCount()).isZero();
    }
}
