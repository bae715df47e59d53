package io.leveret.node.control.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.server.WholeNodesTest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ImportLimitTest extends WholeNodesTest {
    @Test
    void anImportThatReachesALimitSaysSoInsteadOfSkippingTheRest() throws Exception {
        Node node = new Node("a", Map.of());
        node.process.startBroker();
        String file = IntStream.range(0, 10_600)
                .mapToObj(i -> "{\"name\":\"p" + i + "\",\"pattern\":\"^q\",\"definition\":{\"max-length\":1}}")
                .collect(Collectors.joining(",", "{\"policies\":[", "]}"));

        HttpResponse<String> answer = node.ask("POST", "/definitions/%2F", file);

        assertThat(answer.body()).contains("the import stopped at policies[10", "limit of 10000 policies");
        assertThat(answer.statusCode()).isEqualTo(400);
    }
}
