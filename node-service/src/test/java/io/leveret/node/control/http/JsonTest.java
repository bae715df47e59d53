package io.leveret.node.control.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class JsonTest {
    @Test
    void binaryArgumentsAreTextWhereTheyCanBe() {
        assertThat(new String(Json.bytes(List.of("ä".getBytes(UTF_8), new byte[] {-1, -2})), UTF_8))
                .isEqualTo("[\"ä\",\"Not UTF-8, base64 is: //4=\"]");
    }
}
