package io.leveret.node.training;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.runtime.CloseStack;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

class TrainingPortsTest {
    private static final int SEED = -1;

    @Test
    void skipsReservedBlock() throws IOException {
        try (CloseStack resources = new CloseStack()) {
            List<Integer> reserved = TrainingPorts.reserve(SEED, resources);

            assertThat(TrainingPorts.reserve(SEED, resources)).hasSize(19).doesNotContainAnyElementsOf(reserved);
        }
    }

    @Test
    void skipsBlockWithBoundPort() throws IOException {
        try (CloseStack resources = new CloseStack()) {
            int port;
            try (CloseStack reservation = new CloseStack()) {
                port = TrainingPorts.reserve(SEED, reservation).get(0);
                resources.add(new ServerSocket(port, 1, InetAddress.getByName(TrainingPorts.HOST)));
            }

            assertThat(TrainingPorts.reserve(SEED, resources)).hasSize(19).doesNotContain(port);
        }
    }
}
