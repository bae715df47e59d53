package io.leveret.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    @Test
    void twoClaimsShareNoPortEvenBeforeServersListen() throws IOException {
        int most = FreePorts.PER_RANGE * 2 / 3;
        try (FreePorts one = new FreePorts();
                FreePorts other = new FreePorts()) {
            assertThat(one.next(most)).doesNotHaveDuplicates().doesNotContainAnyElementsOf(other.next(most));
        }
    }
}
