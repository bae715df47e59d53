package io.leveret.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.clients.Heartbeats.TickAction;
import org.junit.jupiter.api.Test;

class HeartbeatsTest {
    private final Heartbeats heartbeats = new Heartbeats();

    @Test
    void anIdleServerSendsTwicePerInterval() {
        assertThat(heartbeats.tick(3, 1, true)).isEqualTo(TickAction.NOTHING);
        assertThat(heartbeats.tick(3, 2, true)).isEqualTo(TickAction.SEND);
        assertThat(heartbeats.tick(4, 3, true)).isEqualTo(TickAction.SEND);
        assertThat(heartbeats.tick(5, 4, true)).isEqualTo(TickAction.SEND);
    }

    @Test
    void aBusyServerSendsNoHeartbeats() {
        for (int sent = 1; sent < 10; sent++) {
            assertThat(heartbeats.tick(sent, sent, true)).isEqualTo(TickAction.NOTHING);
        }
    }

    @Test
    void aClientIsGivenUpAfterTwoSilentIntervals() {
        int ticks = 0;
        while (heartbeats.tick(ticks, 7, true) != TickAction.GIVE_UP) {
            ticks++;
        }
        // The first interval ends early, because it includes the bytes of the handshake.
        assertThat(ticks + 1).isEqualTo(6);
    }

    @Test
    void oneByteInTwoIntervalsKeepsTheConnection() {
        for (int i = 0; i < 100; i++) {
            assertThat(heartbeats.tick(i, 1 + i / 4, true)).isNotEqualTo(TickAction.GIVE_UP);
        }
    }

    @Test
    void aSilentClientIsKeptWhileTheServerDoesNotRead() {
        for (int i = 0; i < 100; i++) {
            assertThat(heartbeats.tick(i, 7, false)).isNotEqualTo(TickAction.GIVE_UP);
        }
    }
}
