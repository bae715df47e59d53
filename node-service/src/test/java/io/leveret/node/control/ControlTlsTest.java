package io.leveret.node.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.api.PeerOperations;
import io.leveret.model.control.ControlRequest;
import io.leveret.model.control.ControlResponse;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.HttpTransport;
import io.leveret.model.control.PlainNodeException;
import io.leveret.model.control.SignedClient;
import io.leveret.node.control.http.ControlServer;
import io.leveret.node.control.http.ControlServlet;
import io.leveret.node.control.http.ControlTls;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.RequestGuard;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.http.TlsTerminatingProxy;
import io.leveret.node.runtime.CloseStack;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.tls.TlsFileWatcher;
import io.leveret.node.tls.TlsFiles;
import io.leveret.node.tls.TlsMaterial;
import io.leveret.testing.FreePorts;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ControlTlsTest {
    private static final ControlSignature SIGNATURE = new ControlSignature("a secret for tests");
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final int port = FreePorts.choose(1).get(0);
    private final HttpTransport http = new HttpTransport(PATIENCE);
    private final List<String> unencrypted = new CopyOnWriteArrayList<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final CloseStack files = new CloseStack();
    private CloseStack node = new CloseStack();

    @AfterEach
    void close() {
        node.close();
        files.close();
        assertThat(faults).isEmpty();
    }

    private TlsMaterial certificate(CertificateBuilder builder) throws Exception {
        X509Bundle made = builder.subject("CN=another host")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Path own = Files.createTempDirectory(directory, "tls");
        return files.add(new TlsFileWatcher(
                        new TlsFiles(
                                Files.writeString(own.resolve("pem"), made.getCertificatePEM()),
                                Files.writeString(own.resolve("key"), made.getPrivateKeyPEM()),
                                null,
                                null),
                        (what, cause) -> faults.add(what)))
                .material();
    }

    /** Replaces the node's process. Its certificates are null without TLS. */
    private void start(TlsMaterial vouchedFor, TlsMaterial shown) {
        node.close();
        node = new CloseStack();
        Routes routes = new Routes().add(PeerOperations.PUSH_TIMELINE, request -> HandlerResponse.ok(request.json()));
        RequestGuard guard = new RequestGuard(
                SIGNATURE, new SystemClock(), new SecureRandomness(), new ControlTls(vouchedFor, false));
        ControlServer server = node.add(new ControlServer(
                local(shown == null ? port : 0),
                new ControlServlet(
                        guard, null, routes, new SystemClock(), () -> new MessagePool(HeapBudget.MESSAGES::bytes)),
                () -> true));
        if (shown != null) {
            node.add(new TlsTerminatingProxy(
                    local(port), local(server.port()), shown, (what, cause) -> faults.add(what)));
        }
    }

    private static InetSocketAddress local(int port) {
        return new InetSocketAddress("127.0.0.1", port);
    }

    private static SignedClient client(ControlSignature signature, boolean isTlsRequired) {
        return new SignedClient(signature, System::currentTimeMillis, new SecureRandom()::nextBytes, isTlsRequired);
    }

    private ControlResponse echo(SignedClient client, String text) throws IOException {
        byte[] body = ("{\"text\":\"" + text + "\"}").getBytes(UTF_8);
        return client.send(
                ControlRequest.of("127.0.0.1:" + port, "POST", "/control/node/timeline", body, PATIENCE), request -> {
                    if (request.tls() == null) {
                        unencrypted.add(request.target() + new String(request.body(), UTF_8));
                    }
                    return http.send(request);
                });
    }

    @Test
    void onlyTheGreetingAndProbesAreUnencrypted() throws Exception {
        TlsMaterial tls = certificate(new CertificateBuilder().rsa2048());
        start(tls, tls);
        String large = "x".repeat(3 << 20);

        assertThat(echo(client(SIGNATURE, true), large).body()).hasSizeGreaterThan(large.length());

        assertThat(unencrypted).containsExactly("/control/greeting");
        ControlRequest probe =
                ControlRequest.of("127.0.0.1:" + port, "GET", "/actuator/health/readiness", new byte[0], PATIENCE);
        assertThat(http.send(probe).status()).isEqualTo(200);
        ControlResponse stranger = echo(client(new ControlSignature("another secret"), false), "a");
        assertThat(stranger.status()).isEqualTo(401);
        assertThat(stranger.header("Leveret-Tls")).isNull();
    }

    @Test
    void aClientFollowsANodeThatSwitchesTlsOnAndChangesItsCertificate() throws Exception {
        SignedClient client = client(SIGNATURE, false);
        start(null, null);
        assertThat(echo(client, "a").uri()).hasScheme("http");
        for (int round = 0; round < 2; round++) {
            TlsMaterial tls = certificate(new CertificateBuilder());
            start(tls, tls);
            assertThat(echo(client, "a").uri()).hasScheme("https");
        }
    }

    @Test
    void nothingIsSentToACertificateThatNoNodeHasVouchedFor() throws Exception {
        start(certificate(new CertificateBuilder()), certificate(new CertificateBuilder()));

        assertThatThrownBy(() -> echo(client(SIGNATURE, false), "a")).isInstanceOf(SSLHandshakeException.class);

        assertThat(unencrypted).containsExactly("/control/greeting");
    }

    @Test
    void nothingIsSentToAPlainNodeWhenTlsIsRequired() {
        start(null, null);

        assertThatThrownBy(() -> echo(client(SIGNATURE, true), "a")).isInstanceOf(PlainNodeException.class);

        assertThat(unencrypted).containsExactly("/control/greeting");
    }
}
