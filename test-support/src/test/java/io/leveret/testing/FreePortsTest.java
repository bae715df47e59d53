package io.leveret.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    @Test
    void twoClaimsShareNoPortEvenBeforeServersListen() throws IOException {
        List<Integer> given = new ArrayList<>();
        try (FreePorts one = new FreePorts();
                FreePorts other = new FreePorts()) {
            for (FreePorts each : List.of(one, other, one, other)) {
                given.addAll(each.next(FreePorts.PORTS_PER_RANGE));
            }
        }
        assertThat(given).hasSize(4 * FreePorts.PORTS_PER_RANGE).doesNotHaveDuplicates();
    }
}
