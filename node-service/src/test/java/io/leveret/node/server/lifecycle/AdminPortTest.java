package io.leveret.node.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdminPortTest {
    @ParameterizedTest
    @ValueSource(strings = {"x", "-1", "65536", "99999999999999999999"})
    void anInvalidPortIsRefusedWithTheRange(String port) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new AdminPort(Map.of("LEVERET_ADMIN_PORT", port)))
                .withMessage("invalid port \"" + port + "\" (expected 1 to 65535)");
    }
}
