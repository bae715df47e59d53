package io.leveret.node.bridge.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.bridge.BrokerAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class MigrationAddressesTest {
    @Test
    void nodesWithUnderscoresInTheirNamesGetLinksAndImpossibleNamesAreLeftOut() throws Exception {
        SourceClusterApi other = new SourceClusterApi("http://guest:guest@old_rabbit_1:15672");
        String overview = """
                {"node": "rabbit@first", "listeners": [
                  {"node": "rabbit@first", "protocol": "amqp", "port": 7672},
                  {"node": "rabbit@old_rabbit_2", "protocol": "amqp", "port": 7673},
                  {"node": "rabbit@", "protocol": "amqp", "port": 7674},
                  {"node": "rabbit@a b", "protocol": "amqp", "port": 7675},
                  {"node": "rabbit@c", "protocol": "amqp", "port": "none"}]}""";

        List<String> brokers = other.brokers(new JsonMapper().readTree(overview), host -> true);

        assertThat(other.shown()).isEqualTo("http://old_rabbit_1:15672");
        assertThat(brokers)
                .containsExactly("amqp://guest:guest@old_rabbit_1:7672", "amqp://guest:guest@old_rabbit_2:7673");
        for (String each : brokers) {
            assertThat(BrokerAddress.parse(each + "/%2F").isLocal()).isFalse();
        }
    }
}
