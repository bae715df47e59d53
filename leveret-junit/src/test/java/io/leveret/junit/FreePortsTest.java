package io.leveret.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    private static final int PORTS_PER_CLUSTER = 54;

    @Test
    void skipsUnboundPortsReservedByAnotherCluster() {
        try (FreePorts ports = new FreePorts()) {
            List<Integer> reserved = reserve(ports);

            assertThat(reserved).doesNotHaveDuplicates().doesNotContainAnyElementsOf(cycleThroughRange());
        }
    }

    @Test
    void skipsBoundPorts() throws IOException {
        ServerSocket server;
        try (FreePorts ports = new FreePorts()) {
            server = new ServerSocket(ports.next(), 1, InetAddress.getByName(Node.HOST));
        }
        try (server) {
            assertThat(cycleThroughRange()).doesNotContain(server.getLocalPort());
        }
    }

    /** Reserves more ports than the range has, which also fails if closing does not release them. */
    private static List<Integer> cycleThroughRange() {
        List<Integer> seen = new ArrayList<>();
        while (seen.size() <= FreePorts.PORT_COUNT) {
            try (FreePorts ports = new FreePorts()) {
                seen.addAll(reserve(ports));
            }
        }
        return seen;
    }

    private static List<Integer> reserve(FreePorts ports) {
        return Stream.generate(ports::next).limit(PORTS_PER_CLUSTER).toList();
    }
}
