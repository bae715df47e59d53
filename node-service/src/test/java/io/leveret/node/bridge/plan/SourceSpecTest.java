package io.leveret.node.bridge.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SourceSpecTest {
    private static SourceSpec federated(String queue, boolean isDeletedWithBridge) {
        return new SourceSpec.FederatedExchange(
                "x", new ExchangeName(new VhostName("/"), "x"), queue, Map.of(), isDeletedWithBridge);
    }

    @Test
    void disablingCleanupKeepsUpstreamQueue() {
        SourceSpec previous = federated("q", true);

        assertThat(federated("q", false).supersedes(previous)).isFalse();
        assertThat(federated("q", true).supersedes(previous)).isFalse();
        assertThat(federated("renamed", true).supersedes(previous)).isTrue();
    }
}
