package io.leveret.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.server.ControlFixture;
import io.leveret.node.server.NodeServer;
import io.leveret.testing.FreePorts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes on one host may share a list of plugins, and so ask for the same STOMP or MQTT port. */
@Timeout(120)
class TakenPortTest {
    @Test
    void startsWithoutTakenOptionalPortsAndDoesNotListThem(@TempDir Path directory) throws Exception {
        Iterator<Integer> ports = FreePorts.choose(6).iterator();
        MemberAddress address = new MemberAddress(
                new NodeName("a"), "127.0.0.1", ports.next(), ports.next(), ports.next(), ports.next());
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            NodeServer node = new NodeServer(NodeConfig.fromEnvironment(Map.ofEntries(
                    Map.entry("LEVERET_SECRET", ControlFixture.SECRET),
                    Map.entry("LEVERET_NODE_NAME", "a"),
                    Map.entry("LEVERET_INITIAL_MEMBERS", address.toString()),
                    Map.entry("LEVERET_DATA", directory.toString()),
                    Map.entry("LEVERET_BIND", "127.0.0.1"),
                    Map.entry("LEVERET_METRICS_PORT", "none"),
                    Map.entry("LEVERET_AMQP_PORT", ports.next().toString()),
                    Map.entry("LEVERET_MQTT", "true"),
                    Map.entry("LEVERET_MQTT_PORT", String.valueOf(taken.getLocalPort())),
                    Map.entry("LEVERET_STOMP", "true"),
                    Map.entry("LEVERET_STOMP_PORT", String.valueOf(taken.getLocalPort())),
                    Map.entry("LEVERET_WEB_STOMP", "true"),
                    Map.entry("LEVERET_WEB_STOMP_PORT", ports.next().toString()))));
            try {
                node.boot();

                assertThat(SignedRequests.send(address, "GET", "/control/node/listeners", "", "")
                                .body())
                        .contains("\"amqp\"", "\"http/web-stomp\"")
                        .doesNotContain("\"stomp\"", "\"mqtt\"");
            } finally {
                node.abandon();
            }
        }
    }
}
