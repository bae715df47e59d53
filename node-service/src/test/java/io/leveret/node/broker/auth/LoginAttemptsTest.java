package io.leveret.node.broker.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class LoginAttemptsTest {
    private final LoginAttempts attempts = new LoginAttempts();
    private final InetAddress here = InetAddress.getLoopbackAddress();

    @Test
    void attemptsAreCountedByProtocolAndBySource() {
        attempts.recordAttempt(LoginAttempts.AMQP, here, "guest", true);
        attempts.recordAttempt(LoginAttempts.AMQP, here, "guest", false);
        attempts.recordAttempt(LoginAttempts.AMQP, here, "other", false);
        attempts.recordAttempt(LoginAttempts.HTTP, here, "guest", true);

        assertThat(attempts.protocols())
                .containsExactly(
                        new LoginAttempts.Row(null, null, "amqp091", 1, 2),
                        new LoginAttempts.Row(null, null, "http", 1, 0));
        assertThat(attempts.sources())
                .containsExactlyInAnyOrder(
                        new LoginAttempts.Row("127.0.0.1", "guest", "amqp091", 1, 1),
                        new LoginAttempts.Row("127.0.0.1", "other", "amqp091", 0, 1),
                        new LoginAttempts.Row("127.0.0.1", "guest", "http", 1, 0));
        attempts.reset();
        assertThat(attempts.protocols()).isEmpty();
        assertThat(attempts.sources()).isEmpty();
    }

    @Test
    void onlyTheLatestSourcesAreKeptAndLongNamesAreCut() {
        attempts.recordAttempt(LoginAttempts.AMQP, here, "first", true);
        for (int i = 0; i < LoginAttempts.MAX_SOURCES; i++) {
            attempts.recordAttempt(LoginAttempts.AMQP, here, "u" + i + "x".repeat(1_000), false);
        }
        assertThat(attempts.sources())
                .hasSize(LoginAttempts.MAX_SOURCES)
                .noneMatch(row -> "first".equals(row.user()))
                .allMatch(row -> row.user().length() <= 255);
        assertThat(attempts.protocols().get(0).failed()).isEqualTo(LoginAttempts.MAX_SOURCES);
    }
}
