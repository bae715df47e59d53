package io.leveret.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxyProtocolHandlerTest {
    @ParameterizedTest
    @CsvSource({
        "192.0.2.7, 10.0.0.9, 192.0.2.7",
        "127.0.0.1, 10.0.0.9, 10.0.0.9",
        "::1, 10.0.0.9, 10.0.0.9",
        "127.0.0.7, 127.0.0.1, 127.0.0.7"
    })
    void onlyAProxyOnThisMachineHasLocalClients(String named, String proxy, String client) throws Exception {
        assertThat(ProxyProtocolHandler.effectiveAddress(InetAddress.getByName(named), InetAddress.getByName(proxy)))
                .isEqualTo(InetAddress.getByName(client));
    }
}
