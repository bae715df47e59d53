package io.leveret.node.amqp.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.Networks;
import io.leveret.node.LoggedLines;
import io.leveret.node.amqp.wire.ChannelMethod;
import io.leveret.node.amqp.wire.ConnectionMethod;
import io.leveret.node.broker.auth.LoginThrottle;
import io.leveret.node.clients.ConnectionStatistics;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Headers of the PROXY protocol on the wire. Only guest is limited to loopback. */
@Timeout(120)
class ProxyProtocolTest {
    private static final String AMQP = "414d515000000901";
    private static final String V2 = "0d0a0d0a000d0a515549540a";
    private static final String REMOTE = "PROXY TCP4 192.0.2.7 192.0.2.1 50123 5672";

    private final LoggedLines log = new LoggedLines();
    private MemoryBroker broker;

    private void start(String proxies) {
        broker = new MemoryBroker(2, 0, settings -> settings.withProxies(new Networks(proxies)));
    }

    @AfterEach
    void stop() {
        broker.close();
        log.close();
    }

    /** @param header a line of version 1, or in hexadecimal what follows the signature of version 2 */
    private static String hex(String header) {
        return header.startsWith("P") ? ByteBufUtil.hexDump((header + "\r\n").getBytes(US_ASCII)) : V2 + header;
    }

    private RawClient sending(String hex) throws IOException {
        return new RawClient(broker.port).raw(hex);
    }

    private static String logIn(RawClient client, String user, String password) throws IOException {
        assertThat(client.next()).startsWith("Start[");
        client.startOk("PLAIN", "\0" + user + "\0" + password, true);
        return client.next();
    }

    private ConnectionStatistics opened(RawClient client) throws Exception {
        assertThat(logIn(client, "ro", "ro")).startsWith("Tune[");
        client.send(0, new ConnectionMethod.TuneOk(0x7ff, 131_072, 0)).send(0, new ConnectionMethod.Open("/"));
        client.next();
        log.await("opened: user 'ro'");
        return broker.server
                .connections()
                .connections()
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS)
                .get(0);
    }

    @ParameterizedTest
    @CsvSource({
        REMOTE + ", 192.0.2.7, 192.0.2.1",
        "PROXY TCP6 2001:db8::7 2001:db8::1 50123 5672, 2001:db8:0:0:0:0:0:7, 2001:db8:0:0:0:0:0:1",
        "2111000c c0000207 c0000201 c3cb 1628, 192.0.2.7, 192.0.2.1",
        "21110011 c0000207 c0000201 c3cb 1628 ea0002abcd, 192.0.2.7, 192.0.2.1"
    })
    void theListingAndTheLogHaveTheAddressesOfTheHeader(String header, String from, String to) throws Exception {
        start("127.0.0.1");
        try (RawClient client = sending(hex(header).replace(" ", "") + AMQP)) {
            ConnectionStatistics listed = opened(client);

            assertThat(listed.peerHost() + " " + listed.peerPort()).isEqualTo(from + " 50123");
            assertThat(listed.host() + " " + listed.port()).isEqualTo(to + " 5672");
            log.await("connection " + from + ":50123 -> " + to + ":5672 opened");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PROXY UNKNOWN", "20000000"})
    void aHeaderWithoutAClientLeavesTheAddressOfTheProxy(String header) throws Exception {
        start("127.0.0.1");
        try (RawClient client = sending(hex(header) + AMQP)) {
            assertThat(opened(client).peerHost()).isEqualTo("127.0.0.1");
        }
    }

    @Test
    void aHeaderMayArriveByteByByte() throws Exception {
        start("127.0.0.0/8");
        try (RawClient client = new RawClient(broker.port)) {
            for (byte each : ByteBufUtil.decodeHexDump(hex(REMOTE) + AMQP)) {
                client.raw(new byte[] {each});
            }
            assertThat(opened(client).peerHost()).isEqualTo("192.0.2.7");
        }
    }

    @Test
    void loopbackUsersSeeTheClient() throws IOException {
        start("127.0.0.1");
        try (RawClient remote = sending(hex(REMOTE) + AMQP);
                RawClient local = sending(hex("PROXY TCP4 127.0.0.1 127.0.0.1 50123 5672") + AMQP)) {
            assertThat(logIn(remote, "guest", "guest")).startsWith("connection.close 403");
            assertThat(logIn(local, "guest", "guest")).startsWith("Tune[");
        }
    }

    @Test
    void failedLoginsCountForTheClientAndNotForTheProxy() throws IOException {
        start("127.0.0.1");
        LoginThrottle throttle = broker.authenticator.throttle();
        InetAddress guesser = InetAddress.getByName("192.0.2.7");
        for (int i = 0; throttle.delayNanos("ro", guesser, System.nanoTime()) == 0; i++) {
            assertThat(i).isLessThan(10 * LoginThrottle.FREE_FAILURES);
            try (RawClient client = sending(hex(REMOTE) + AMQP)) {
                assertThat(logIn(client, "ro", "wrong")).startsWith("connection.close 403");
            }
        }
        assertThat(throttle.delayNanos("ro", InetAddress.getLoopbackAddress(), System.nanoTime()))
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PROXY TCP4 client.example 192.0.2.1 50123 5672",
                "PROXY TCP4 192.0.2.7 192.0.2.1 70000 5672",
                "PROXY TCP4 192.0.2.7",
                "POST / HTTP/1.1",
                "3111000cc0000207c0000201c3cb1628",
                "21110004c0000207",
                "21110011c0000207c0000201c3cb1628ea00ffabcd"
            })
    void anInvalidHeaderEndsTheConnection(String header) throws IOException {
        start("127.0.0.1");
        assertRefused(hex(header) + AMQP, "its PROXY protocol header is invalid");
    }

    @Test
    void aHeaderHasALimit() throws IOException {
        start("127.0.0.1");
        assertRefused(hex("2111ffff") + "00".repeat(5_000), "exceeds the allowed maximum");
    }

    @Test
    void aProxyMustSendAHeader() throws IOException {
        start("127.0.0.1");
        assertRefused(AMQP, "it sent no PROXY protocol header");
    }

    @Test
    void onlyAnIncompleteHeaderTimesOut() throws Exception {
        start("127.0.0.1");
        try (RawClient complete = sending(hex(REMOTE) + AMQP)) {
            opened(complete);
            assertRefused(V2, "no complete PROXY protocol header within 5 seconds");

            assertThat(complete.send(1, new ChannelMethod.Open()).next()).isNotIn("end", "silence");
        }
    }

    @Test
    void othersThanTheProxiesConnectDirectlyAndCannotNameAnAddress() throws Exception {
        start("192.0.2.0/24");
        assertRefused(hex(REMOTE) + AMQP, "is not in LEVERET_TRUSTED_PROXIES");
        try (RawClient direct = sending(AMQP)) {
            assertThat(opened(direct).peerHost()).isEqualTo("127.0.0.1");
        }
    }

    private void assertRefused(String hex, String reason) throws IOException {
        try (RawClient client = sending(hex)) {
            assertThat(client.next()).isEqualTo("end");
            log.await(reason);
        }
    }
}
