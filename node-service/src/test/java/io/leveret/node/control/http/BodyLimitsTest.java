package io.leveret.node.control.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class BodyLimitsTest {
    private static void check(String body) {
        BodyLimits.check(body.getBytes(StandardCharsets.UTF_8), false, 1 << 20);
    }

    @Test
    void aNumberHasAtMost64Bits() {
        check("[9223372036854775807, -9223372036854775808, 1e308]");
        assertThatThrownBy(() -> check("{\"a\":[0,9223372036854775808]}")).hasMessageContaining("at /a/1 ");
        assertThatThrownBy(() -> check("[1e309]")).hasMessageContaining("64 bits");
    }

    @Test
    void aNameHasAtMost255Bytes() {
        check("{\"" + "n".repeat(255) + "\":1}");
        assertThatThrownBy(() -> check("{\"" + "ä".repeat(128) + "\":1}")).hasMessageContaining("255 bytes");
    }

    @Test
    void aBodyMustFitIntoTheHeap() {
        assertThatThrownBy(() -> check("[" + "{},".repeat(6000) + "0]")).hasMessageContaining("a heap of 2 MiB");
    }
}
