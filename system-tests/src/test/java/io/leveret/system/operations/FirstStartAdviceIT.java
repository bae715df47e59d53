package io.leveret.system.operations;

import io.leveret.system.harness.Machine;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A new node that would wait for ever says what to change. */
class FirstStartAdviceIT {
    private static Map<String, String> settings(String own) {
        return Map.of(
                "LEVERET_NODE_NAME",
                "rabbit@mq1",
                "LEVERET_INITIAL_MEMBERS",
                "rabbit@mq1=" + own + ",rabbit@mq2=192.0.2.2,rabbit@mq3=192.0.2.3",
                "LEVERET_CLUSTER_INTERFACE",
                own,
                "LEVERET_NET_TICKTIME",
                "1");
    }

    @Test
    void ifItsOwnNameIsLoopbackAsOnDebian() throws Exception {
        try (Machine machine = new Machine("own-name")) {
            machine.startNode(settings("127.0.1.1"));
            machine.awaitLog(
                    "node",
                    "; the inter-node ports of this node listen on the loopback address 127.0.1.1, which 192.0.2.2"
                            + " cannot reach. Set LEVERET_CLUSTER_INTERFACE");
        }
    }

    @Test
    void ifTheOtherHostsStartOnlyAfterIt() throws Exception {
        try (Machine machine = new Machine("one-at-a-time")) {
            machine.startNode(settings(Machine.ADDRESS));
            machine.awaitLog("node", "Only for a cluster that has never run: if your tool starts one host at a time");
        }
    }
}
