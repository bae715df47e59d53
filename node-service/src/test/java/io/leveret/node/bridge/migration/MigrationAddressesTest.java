package io.leveret.node.bridge.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.bridge.plan.BrokerAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

        List<String> brokers = other.amqpAddresses(new JsonMapper().readTree(overview), host -> true);

        assertThat(other.baseUrl()).isEqualTo("http://old_rabbit_1:15672");
        assertThat(brokers)
                .containsExactly("amqp://guest:guest@old_rabbit_1:7672", "amqp://guest:guest@old_rabbit_2:7673");
        for (String each : brokers) {
            assertThat(BrokerAddress.parse(each + "/%2F").isLocal()).isFalse();
        }
    }

    private static List<String> brokers(String api, String protocol) throws MigrationException {
        String overview = """
                {"node": "rabbit@a", "listeners": [
                  {"node": "rabbit@a", "protocol": "amqp", "port": 5672},
                  {"node": "rabbit@a", "protocol": "%s", "port": 5671}]}""".formatted(protocol);
        return new SourceClusterApi(api).amqpAddresses(new JsonMapper().readTree(overview), host -> true);
    }

    @ParameterizedTest
    @CsvSource({
        "http://u:p^@old, amqp://u:p%5E@old:5672",
        "https://u:p@old, amqps://u:p@old:5671?verify=verify_peer",
        "https://u:p@old?certfile=/c, amqps://u:p@old:5671?certfile=/c&verify=verify_peer",
        "https://u:p@old?verify=verify_none, amqps://u:p@old:5671?verify=verify_none"
    })
    void messagesAreAsProtectedAsTheHttpApi(String api, String broker) throws MigrationException {
        assertThat(brokers(api, "amqp/ssl")).containsExactly(broker);
    }

    @Test
    void afterHttpsOnlyTheOperatorChoosesPlainAmqp() {
        assertThatThrownBy(() -> brokers("https://u:p@old", "clustering"))
                .hasMessageContainingAll("no AMQP listener with TLS", "--amqp");
    }
}
