package io.leveret.node.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProcessStateTest {
    private final List<Boolean> readiness = new ArrayList<>();
    private final ProcessState state = new ProcessState(readiness::add);

    @Test
    void aMajorityThatReturnsWhileTheBrokerStopsChangesNothing() {
        state.markStarting();
        state.markRunning();
        state.setPaused(true);
        assertThat(state.name()).isEqualTo("paused");
        state.markStopping();
        state.setPaused(false);
        assertThat(state.name()).isEqualTo("stopping");
        state.markStopped();
        state.setPaused(true);
        assertThat(state.name()).isEqualTo("stopped");
        assertThat(readiness).containsExactly(true, false, false);
    }

    @Test
    void aMajorityThatIsLostDuringTheStartIsRemembered() {
        state.markStarting();
        state.setPaused(true);
        assertThat(state.name()).isEqualTo("starting");
        state.markRunning();
        assertThat(state.name()).isEqualTo("paused");
        state.setPaused(false);
        assertThat(state.name()).isEqualTo("running");
        assertThat(readiness).containsExactly(false, true);
    }
}
