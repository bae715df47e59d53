package io.leveret.node.control.http;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.leveret.model.control.ControlSignature;
import io.leveret.node.runtime.ManualExecutor;
import org.junit.jupiter.api.Test;

class RequestGuardTest {
    private static final byte[] NO_BODY = new byte[0];

    private final ControlSignature signature = new ControlSignature("a secret of enough letters");
    private final ManualExecutor clock = new ManualExecutor();
    private final RequestGuard guard = new RequestGuard(signature, clock, "receiver", ControlTls.NONE);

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
    }

    private void check(int number) {
        ControlSignature.Request request = new ControlSignature.Request(
                "GET", "/control/users", "", Long.toString(clock.currentTimeMillis()), "0123456789abcdef" + number);
        guard.check(request, ControlSignature.digest(NO_BODY), signature.sign(request, NO_BODY));
    }
}
