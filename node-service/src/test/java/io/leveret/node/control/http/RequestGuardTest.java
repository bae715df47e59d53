package io.leveret.node.control.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.leveret.model.control.ControlSignature;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SecureRandomness;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestGuardTest {
    private static final byte[] NO_BODY = new byte[0];
    private static final long DAY_MILLIS = 86_400_000;

    private final ControlSignature signature = new ControlSignature("a secret of enough letters");
    private final ManualExecutor clock = new ManualExecutor();
    private long clockStepMillis;
    private final NodeClock steppingClock = new NodeClock() {
        @Override
        public long nanoTime() {
            return clock.nanoTime();
        }

        @Override
        public long currentTimeMillis() {
            return clock.currentTimeMillis() + clockStepMillis;
        }
    };
    private final RequestGuard guard =
            new RequestGuard(signature, steppingClock, new SecureRandomness(), new ControlTls(null, false));

    @ParameterizedTest
    @ValueSource(longs = {-400 * DAY_MILLIS, -90_000, 0, 90_000, 400 * DAY_MILLIS})
    void acceptsRequestExactlyOnceAtAnyClockOffset(long offset) {
        long sentAt = clock.currentTimeMillis() + offset;
        String nonce = guard.issueReceiverId() + ".1";
        check(nonce, sentAt);
        for (int second = 0; second < 300; second++) {
            assertRejected(second <= 60 ? 401 : 421, nonce, sentAt);
            clock.advanceMillis(1_000);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {-DAY_MILLIS, DAY_MILLIS})
    void clockStepsNeitherBlockRequestsNorPermitReplays(long step) {
        long sentAt = clock.currentTimeMillis();
        String addressed = guard.issueReceiverId() + ".1";
        String unaddressed = "0123456789abcdef";
        check(addressed, sentAt);
        check(unaddressed, sentAt);

        clockStepMillis = step;
        check(guard.issueReceiverId() + ".2", sentAt);
        clockStepMillis = 0;
        assertRejected(step > 0 ? 421 : 401, addressed, sentAt);
        assertRejected(401, unaddressed, sentAt);

        clock.advanceMillis(200_000);
        clockStepMillis = -200_000;
        assertRejected(421, addressed, sentAt);
        assertRejected(401, unaddressed, sentAt);
    }

    @Test
    void rejectsRequestThatWasDelayedWhileTheMachineWasSuspended() {
        String nonce = guard.issueReceiverId() + ".1";
        clockStepMillis = 61_000;
        assertRejected(421, nonce, steppingClock.currentTimeMillis());
    }

    @Test
    void receiverIdOutlivesRotation() {
        for (int i = 0; i < 20; i++) {
            String nonce = guard.issueReceiverId() + "." + i;
            clock.advanceMillis(50_000);
            assertThat(nonce).doesNotStartWith(guard.issueReceiverId());
            check(nonce, 0);
            clock.advanceMillis(i * 1_000L);
        }
    }

    @Test
    void aFullTableOfNoncesIsOverloadAndNotAReplay() {
        for (int i = 0; i < RequestGuard.MAX_NONCES; i++) {
            check(i);
        }

        assertThatExceptionOfType(ControlApiException.class)
                .isThrownBy(() -> check(RequestGuard.MAX_NONCES))
                .matches(e -> e.status() == 503 && e.reason().contains("limit"));
        assertThatExceptionOfType(ControlApiException.class)
                .isThrownBy(() -> check(0))
                .matches(e -> e.status() == 401 && e.reason().contains("replayed"));

        clock.advanceMillis(121_000);
        assertThatNoException().as("expired nonces make room").isThrownBy(() -> check(RequestGuard.MAX_NONCES));
    }

    private void assertRejected(int status, String nonce, long sentAt) {
        assertThatExceptionOfType(ControlApiException.class)
                .isThrownBy(() -> check(nonce, sentAt))
                .matches(e -> e.status() == status);
    }

    private void check(int number) {
        check("0123456789abcdef" + number, clock.currentTimeMillis());
    }

    private void check(String nonce, long sentAt) {
        ControlSignature.Request request =
                new ControlSignature.Request("GET", "/control/users", "", Long.toString(sentAt), nonce);
        guard.check(request, ControlSignature.digest(NO_BODY), signature.sign(request, NO_BODY));
    }
}
