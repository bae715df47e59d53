package io.leveret.model.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SignedClientTest {
    private static final ControlSignature SIGNATURE = new ControlSignature("secret");
    private static final ControlRequest REQUEST = ControlRequest.of(
                    "node:15681", "PUT", "/control/vhosts/a", "{}".getBytes(UTF_8), Duration.ofSeconds(1))
            .by("jo ä")
            .withHeaders(Map.of("X-Reason", "why"));

    private final SignedClient client = new SignedClient(SIGNATURE, () -> 1234, new Random(1)::nextBytes, false);
    private final List<Map<String, String>> sent = new ArrayList<>();

    private ControlResponse node(String name, ControlRequest request) {
        sent.add(request.headers());
        boolean isForIt = Receivers.isFor(name, request.headers().get(ControlSignature.NONCE_HEADER));
        return new ControlResponse(
                request.uri(), isForIt ? 204 : Receivers.MISDIRECTED, Map.of(Receivers.HEADER, name)::get, new byte[0]);
    }

    @Test
    void theSignatureCoversTheEncodedUserAndTheBody() throws IOException {
        client.send(REQUEST, request -> node("a", request));

        Map<String, String> headers = sent.get(1);
        assertThat(headers)
                .containsEntry(ControlSignature.USER_HEADER, "jo%20%C3%A4")
                .containsEntry("X-Reason", "why");
        ControlSignature.Request signed = new ControlSignature.Request(
                "PUT", "/control/vhosts/a", "jo%20%C3%A4", "1234", headers.get(ControlSignature.NONCE_HEADER));
        assertThat(SIGNATURE.matches(signed, REQUEST.body(), headers.get(ControlSignature.SIGNATURE_HEADER)))
                .isTrue();
    }

    @Test
    void aNodeIsGreetedOnceAndARequestToItsNextProcessIsSentTwice() throws IOException {
        for (String process : List.of("a", "a", "restarted")) {
            assertThat(client.send(REQUEST, request -> node(process, request)).status())
                    .isEqualTo(204);
        }
        assertThat(sent)
                .extracting(each -> each.get(ControlSignature.NONCE_HEADER))
                .hasSize(5)
                .doesNotHaveDuplicates();
    }

    @Test
    void eachOfSeveralFirstRequestsFollowsAGreeting() {
        CompletableFuture<Void> network = new CompletableFuture<>();
        SignedClient.AsyncTransport slow = request -> network.thenApply(open -> node("a", request));
        List<CompletableFuture<ControlResponse>> responses =
                List.of(client.sendAsync(REQUEST, slow), client.sendAsync(REQUEST, slow));
        network.complete(null);

        assertThat(responses).extracting(each -> each.join().status()).containsExactly(204, 204);
        assertThat(sent).hasSize(4);
    }

    @Test
    void aSecondRefusalIsFinal() throws IOException {
        assertThat(client.send(REQUEST, request -> node("process" + sent.size(), request))
                        .status())
                .isEqualTo(Receivers.MISDIRECTED);
        assertThat(sent).hasSize(3);
    }

    @Test
    void aRefusalThatNamesNoProcessIsFinal() throws IOException {
        client.send(REQUEST, request -> {
            sent.add(request.headers());
            return new ControlResponse(request.uri(), Receivers.MISDIRECTED, name -> null, new byte[0]);
        });
        assertThat(sent).hasSize(2);
    }
}
