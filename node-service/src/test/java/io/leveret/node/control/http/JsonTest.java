package io.leveret.node.control.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
    @Test
    void binaryArgumentsAreTextWhereTheyCanBe() {
        assertThat(new String(Json.toBytes(List.of("ä".getBytes(UTF_8), new byte[] {-1, -2})), UTF_8))
                .isEqualTo("[\"ä\",\"Not UTF-8, base64 is: //4=\"]");
    }

    record Page(List<String> entries) {}

    /** Tomcat logs any other exception as an error of the node. */
    @ParameterizedTest
    @ValueSource(ints = {1, 100_000})
    void aCallerThatHasGoneIsAFailureOfTheSocket(int entries) {
        IOException reset = new IOException("Connection reset by peer");
        OutputStream gone = new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                throw reset;
            }
        };

        assertThatThrownBy(() -> Json.write(new Page(Collections.nCopies(entries, "entry")), gone))
                .isSameAs(reset);
    }
}
