package io.leveret.node.control.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.MigrationView.RemainingClient;
import io.leveret.node.bridge.RemoteConnections.Endpoint;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

class RemoteBacklogScannerTest {
    private static final List<Endpoint> OWN = List.of(new Endpoint("/", "admin", 4000));

    /** As RabbitMQ lists connections without statistics. */
    private static List<String> clients(List<Endpoint> before, List<Endpoint> after, String... userAtPort) {
        ArrayNode listed = JsonMapper.shared().createArrayNode();
        for (String each : userAtPort) {
            String[] parts = each.split("@");
            listed.addObject()
                    .put("name", "10.0.0.1:" + parts[1] + " -> 10.0.0.2:5672")
                    .put("user", parts[0])
                    .put("vhost", "/");
        }
        return RemoteBacklogScanner.clients(listed, before, after).stream()
                .map(RemainingClient::address)
                .toList();
    }

    @Test
    void aBridgeIsKnownByItsPort() {
        assertThat(clients(OWN, OWN, "admin@5000", "admin@4000")).containsExactly("10.0.0.1:5000");
    }

    @Test
    void behindNatAsManyConnectionsAreOwnAsTheBridgesHave() {
        assertThat(clients(OWN, OWN, "shop@1", "admin@2", "admin@3")).containsExactly("10.0.0.1:1", "10.0.0.1:3");
    }

    @Test
    void aBridgeThatMayNotBeListedYetHidesNoClient() {
        assertThat(clients(List.of(), OWN, "admin@2")).hasSize(1);
    }
}
