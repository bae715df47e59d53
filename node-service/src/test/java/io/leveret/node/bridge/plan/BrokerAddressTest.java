package io.leveret.node.bridge.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.amqp.client.ClientSettings;
import io.leveret.node.bridge.plan.BrokerAddress.InvalidAddressException;
import io.leveret.node.tls.ClientTls;
import java.util.List;
import java.util.stream.Stream;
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
        assertThat(address.redactedUri()).isEqualTo("amqps://mq.example:5671/office");
        assertThat(address).hasToString("amqps://mq.example:5671/office");
        assertThat(address.settings().tls().keyPassword()).isEqualTo("pem");
        assertThat(address.settings() + " " + address.settings().tls()).doesNotContain("whistle", "pem");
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
                "amqp://secret@host?heartbeat=10s",
                "amqp://secret@host:70000"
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

        ClientSettings client = address.settings();
        assertThat(List.of(client.user(), client.password(), client.host(), client.port(), client.vhost()))
                .isEqualTo(List.of("a_user", "pass_@word", host, 7673, "a_b"));
    }

    @Test
    void queryParametersAndDefaultsAreThoseOfRabbitMq() throws Exception {
        assertThat(BrokerAddress.parse("AMQP://mq").settings())
                .isEqualTo(new ClientSettings(
                        "mq", 5672, "/", "guest", "guest", List.of("PLAIN", "AMQPLAIN"), 10, 0, 0, 10_000, null));
        assertThat(BrokerAddress.parse(
                                "amqps://app@mq/v?heartbeat=5&channel_max=8&frame_max=8192&connection_timeout=900"
                                        + "&auth_mechanism=external&auth_mechanism=plain&certfile=/c%20.pem&depth=2&unknown=1"
                                        + "&server_name_indication=other")
                        .settings())
                .isEqualTo(new ClientSettings(
                        "mq",
                        5671,
                        "v",
                        "app",
                        "guest",
                        List.of("EXTERNAL", "PLAIN"),
                        5,
                        8,
                        8192,
                        900,
                        new ClientTls(false, null, "/c .pem", "/c .pem", null, "other", 2)));
    }

    @ParameterizedTest
    @CsvSource({
        "'', false",
        "cacertfile=/ca, true",
        "verify=verify_peer, true",
        "cacertfile=/ca&verify=verify_none, false"
    })
    void anAuthorityIsNamedToBeChecked(String query, boolean isVerifying) throws Exception {
        assertThat(BrokerAddress.parse("amqps://mq?" + query).settings().tls().isVerifying())
                .isEqualTo(isVerifying);
    }

    @Test
    void aPasswordMayHaveColons() throws Exception {
        BrokerAddress address = BrokerAddress.parse("amqp://someone:open:ses:ame@mq:7673/a:b");

        ClientSettings client = address.settings();
        assertThat(List.of(client.password(), client.port(), client.vhost()))
                .isEqualTo(List.of("open:ses:ame", 7673, "a:b"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a^b", "a|b", "a{b}", "a[b]", "a\\b", "a\"b", "<a>", "a`b"})
    void charactersThatRabbitMqTakesLiterallyNeedNoEncoding(String word) throws Exception {
        BrokerAddress address =
                BrokerAddress.parse("amqps://" + word + ":" + word + "@[::1]/my " + word + "?password=" + word);

        ClientSettings client = address.settings();
        assertThat(List.of(client.user(), client.password(), client.tls().keyPassword()))
                .containsOnly(word);
        assertThat(address.redactedUri()).isEqualTo("amqps://[::1]/my " + word);
        assertThat(client.vhost()).isEqualTo("my " + word);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "?verify=verify_none", "?verify=verify_none&cacertfile=/ca.pem"})
    void theAdviceForAnUnverifiedLinkHoldsWithEveryQuery(String query) throws Exception {
        BrokerAddress address = BrokerAddress.parse("amqps://mq1" + query);

        String advice = BrokerAddress.unverifiedTlsWarning(Stream.of(address)).orElseThrow();
        assertThat(advice).contains("Set verify=verify_peer in the URI");
    }
}
