package io.leveret.node.control.ports;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.UnreachablePorts;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortStatusDebouncerTest {
    private final List<String> log = new ArrayList<>();
    private final PortStatusDebouncer changes = new PortStatusDebouncer(log::add, log::add);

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
        see("refused", "refused", "refused", "late", "refused", "refused", "expired", "expired", "");
        assertThat(changes.isHealthy()).isFalse();
        see("", "");
        assertThat(log)
                .containsExactly(
                        "a cannot reach b at host, port 25681 (Raft): refused",
                        "a cannot reach b at host, port 25681 (Raft): expired",
                        "all inter-node ports of b are reachable again");
    }

    @Test
    void aNodeThatHasLeftIsForgotten() {
        see("refused", "refused");
        changes.onCheckResult(List.of("c"), List.of());
        assertThat(changes.isHealthy()).isTrue();
    }
}
