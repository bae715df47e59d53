package io.leveret.node.control.ports;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.leveret.model.view.UnreachablePorts;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PortStatusDebouncerTest {
    private final Logger logger = new LoggerContext().getLogger("ports");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final PortStatusDebouncer changes = new PortStatusDebouncer(logger);

    @BeforeEach
    void captureLog() {
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
    }

    private void see(String... reasons) {
        for (String each : reasons) {
            UnreachablePorts fault =
                    new UnreachablePorts("a", "b", "host", List.of(new UnreachablePorts.Port("Raft", 25681)), each);
            changes.onCheckResult(List.of("b", "c"), each.isEmpty() ? List.of() : List.of(fault));
        }
    }

    @Test
    void aLastingFaultAndItsEndAreLoggedOnceAndAPassingOneNever() {
        see("", "", "starting", "", "");
        assertThat(changes.isHealthy()).isTrue();
        see(
                "refused", "refused", "refused", "late", "refused", "refused", "expired", "expired", "refused",
                "refused", "");
        assertThat(changes.isHealthy()).isFalse();
        see("", "");
        assertThat(log.list)
                .map(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "a cannot reach b at host, port 25681 (Raft): refused",
                        "a cannot reach b at host, port 25681 (Raft): expired (suppressed lines: 2)",
                        "all inter-node ports of b are reachable again");
    }

    @Test
    void aNodeThatHasLeftIsForgotten() {
        see("refused", "refused");
        changes.onCheckResult(List.of("c"), List.of());
        assertThat(changes.isHealthy()).isTrue();
    }
}
