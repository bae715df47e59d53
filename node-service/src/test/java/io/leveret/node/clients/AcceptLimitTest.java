package io.leveret.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class AcceptLimitTest {
    private final AcceptLimit limit = new AcceptLimit(2);
    private final EmbeddedChannel listener = new EmbeddedChannel();

    private EmbeddedChannel accept() {
        EmbeddedChannel socket = new EmbeddedChannel();
        limit.onAccepted(socket);
        return socket;
    }

    @Test
    void listenersPauseWhileTheLimitIsReached() {
        limit.add(listener);
        EmbeddedChannel first = accept();
        assertThat(listener.config().isAutoRead()).isTrue();
        EmbeddedChannel second = accept();
        EmbeddedChannel third = accept();
        assertThat(listener.config().isAutoRead()).isFalse();
        first.close();
        assertThat(listener.config().isAutoRead()).isFalse();
        second.close();
        assertThat(listener.config().isAutoRead()).isTrue();
        third.close();
        assertThat(listener.config().isAutoRead()).isTrue();
    }

    @Test
    void fileDescriptorsAreReserved() {
        assertThat(AcceptLimit.maxSockets(1_048_576)).isEqualTo(1_047_552);
        assertThat(AcceptLimit.maxSockets(1_024)).isEqualTo(512);
    }
}
