package io.leveret.node.server.coordination;

import static io.leveret.node.server.coordination.LinkHistory.FLAP_WINDOW_SAMPLES;
import static io.leveret.node.server.coordination.LinkHistory.GRACE_SAMPLES;
import static io.leveret.node.server.coordination.LinkHistory.HOLD_DOWN_SAMPLES;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LinkHistoryTest {
    private final LinkHistory history = new LinkHistory();

    @Test
    void reconnectsDoNotBreakALink() {
        for (int i = 0; i < 10; i++) {
            assertThat(isBrokenAfter(GRACE_SAMPLES - 1, false)).isFalse();
            assertThat(isBrokenAfter(1, true)).isFalse();
        }
    }

    @Test
    void anIsolatedOutageEndsWithTheNextConnection() {
        for (int i = 0; i < 2; i++) {
            assertThat(isBrokenAfter(GRACE_SAMPLES, false)).isTrue();
            assertThat(isBrokenAfter(1, true)).isFalse();
            assertThat(isBrokenAfter(FLAP_WINDOW_SAMPLES, true)).isFalse();
        }
    }

    @Test
    void aFlappingLinkStaysBrokenUntilItIsStable() {
        isBrokenAfter(GRACE_SAMPLES, false);
        isBrokenAfter(1, true);

        assertThat(isBrokenAfter(GRACE_SAMPLES, false)).isTrue();
        assertThat(isBrokenAfter(HOLD_DOWN_SAMPLES - 1, true)).isTrue();
        assertThat(isBrokenAfter(1, false)).isTrue();
        assertThat(isBrokenAfter(HOLD_DOWN_SAMPLES - 1, true)).isTrue();
        assertThat(isBrokenAfter(1, true)).isFalse();
    }

    private boolean isBrokenAfter(int samples, boolean isConnected) {
        for (int i = 0; i < samples; i++) {
            history.record(isConnected);
        }
        return history.isBroken();
    }
}
