package io.leveret.node.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.ConnectionFactory;
import io.leveret.node.bridge.BrokerAddress.InvalidAddressException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BrokerAddressTest {
    @ParameterizedTest
    @CsvSource({"amqp://,/", "amqp:///,/", "amqp:///plant,plant", "amqp:///a%2Fb,a/b", "amqp://guest@/orders,orders"})
    void anAddressWithoutAHostIsAVhostOfThisCluster(String uri, String vhost) throws InvalidAddressException {
        BrokerAddress address = BrokerAddress.parse(uri);
        assertThat(address.isLocal()).isTrue();
        assertThat(address.localVhost().value()).isEqualTo(vhost);
    }

    @Test
    void thePasswordIsNeverShown() throws InvalidAddressException {
        BrokerAddress address = BrokerAddress.parse("amqps://plain:tin%40whistle@mq.example:5671/office?password=pem");
        assertThat(address.isLocal()).isFalse();
        assertThat(address.shown()).isEqualTo("amqps://mq.example:5671/office");
        assertThat(address).hasToString("amqps://mq.example:5671/office");
        assertThat(address.options()).containsEntry("password", "pem");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "mq.example",
                "http://mq.example",
                "amqp://secret word@host",
                "amqp://host/a/b",
                "amqp://secret@host_1:port",
                "amqp://secret@/%zz",
                "amqps://secret@host?verify=verify_pear",
                "amqp://secret@host?heartbeat=10s"
            })
    void anInvalidAddressIsRefusedWithoutItsText(String uri) {
        assertThatThrownBy(() -> BrokerAddress.parse(uri))
                .isInstanceOf(InvalidAddressException.class)
                .message()
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"old_rabbit_2", "_mq.my_net", "mq.example", "[::1]"})
    void aHostNameMayHaveUnderscores(String host) throws Exception {
        BrokerAddress address = BrokerAddress.parse("amqp://a_user:pass_%40word@" + host + ":7673/a_b?heartbeat=5");

        ConnectionFactory client = RemoteConnections.factory(address, null);

        assertThat(List.of(
                        client.getUsername(),
                        client.getPassword(),
                        client.getHost(),
                        client.getPort(),
                        client.getVirtualHost()))
                .isEqualTo(List.of("a_user", "pass_@word", host, 7673, "a_b"));
    }

    @Test
    void aPasswordMayHaveColons() throws Exception {
        BrokerAddress address = BrokerAddress.parse("amqp://someone:open:ses:ame@mq:7673/a:b");

        ConnectionFactory client = RemoteConnections.factory(address, null);

        assertThat(List.of(client.getPassword(), client.getPort(), client.getVirtualHost()))
                .isEqualTo(List.of("open:ses:ame", 7673, "a:b"));
    }
}
