package io.leveret.model.control;

import io.leveret.model.PercentEncoding;
import java.io.IOException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * The client of the control API, for nodes, the admin and the CLI. It signs each request ({@link ControlSignature}), and
 * sends it once more if the node has restarted ({@link Receivers}). It first greets a node with an empty request, whose
 * refusal has the node's name and says whether it speaks TLS.
 *
 * <p>Any thread. Bound: one entry for each address.
 */
public final class SignedClient {
    private static final int NONCE_BYTES = 18;
    private static final int HTTP_UNAUTHORIZED = 401;

    private final ControlSignature signature;
    private final LongSupplier epochMillis;
    private final Consumer<byte[]> randomBytes;
    private final boolean isTlsRequired;
    private final Map<String, Node> nodes = new ConcurrentHashMap<>();
    private @Nullable SSLContext tls;

    /** @param vouchers for its certificates, made with this nonce; empty if it speaks no TLS */
    private record Node(String name, String nonce, List<String> vouchers) {
        static final Node UNKNOWN = new Node("", "", List.of());
    }

    private record Exchange(String nonce, ControlResponse response) {}

    /** Sends a request as it is, and waits for the response. */
    @FunctionalInterface
    public interface Transport {
        ControlResponse send(ControlRequest request) throws IOException;
    }

    /** Sends a request as it is, without blocking. */
    @FunctionalInterface
    public interface AsyncTransport {
        CompletableFuture<ControlResponse> sendAsync(ControlRequest request);
    }

    /**
     * @param randomBytes fills an array with bytes that nobody can guess
     * @param isTlsRequired otherwise somebody who can change the answer to a greeting can keep TLS off
     */
    public SignedClient(
            ControlSignature signature, LongSupplier epochMillis, Consumer<byte[]> randomBytes, boolean isTlsRequired) {
        this.signature = signature;
        this.epochMillis = epochMillis;
        this.randomBytes = randomBytes;
        this.isTlsRequired = isTlsRequired;
    }

    public ControlResponse send(ControlRequest request, Transport transport) throws IOException {
        try {
            return sendAsync(request, each -> sendBlocking(each, transport)).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    private static CompletableFuture<ControlResponse> sendBlocking(ControlRequest request, Transport transport) {
        try {
            return CompletableFuture.completedFuture(transport.send(request));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    public CompletableFuture<ControlResponse> sendAsync(ControlRequest request, AsyncTransport transport) {
        Node knownNode = nodes.get(request.address());
        if (knownNode == null) {
            return probeAndSend(request, transport);
        }
        // The node has another certificate now, or none. Nothing is sent before the handshake has succeeded.
        return sendTo(knownNode, request, transport)
                .exceptionallyCompose(failure -> failure.getCause() instanceof SSLHandshakeException
                        ? probeAndSend(request, transport)
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<ControlResponse> probeAndSend(ControlRequest request, AsyncTransport transport) {
        ControlRequest probe =
                ControlRequest.of(request.address(), "GET", "/control/greeting", new byte[0], request.timeout());
        return exchange(Node.UNKNOWN, probe, transport)
                .thenCompose(probeExchange -> probeExchange.response().status() == HTTP_UNAUTHORIZED
                        ? CompletableFuture.completedFuture(probeExchange.response())
                        : sendTo(updateNode(request.address(), probeExchange), request, transport));
    }

    private CompletableFuture<ControlResponse> sendTo(Node node, ControlRequest request, AsyncTransport transport) {
        return exchange(node, request, transport)
                .thenCompose(firstAttempt -> firstAttempt.response().status() == Receivers.MISDIRECTED
                                && firstAttempt.response().header(Receivers.HEADER) != null
                        ? exchange(updateNode(request.address(), firstAttempt), request, transport)
                        : CompletableFuture.completedFuture(firstAttempt))
                .thenApply(Exchange::response);
    }

    private Node updateNode(String address, Exchange rejection) {
        String vouchers = rejection.response().header(Receivers.TLS_HEADER);
        if (vouchers == null && isTlsRequired) {
            nodes.remove(address);
            throw new CompletionException(new PlainNodeException(address));
        }
        Node node = new Node(
                Objects.requireNonNullElse(rejection.response().header(Receivers.HEADER), ""),
                rejection.nonce(),
                vouchers == null ? List.of() : List.of(vouchers.split(",")));
        nodes.put(address, node);
        return node;
    }

    private CompletableFuture<Exchange> exchange(Node node, ControlRequest request, AsyncTransport transport) {
        byte[] random = new byte[NONCE_BYTES];
        randomBytes.accept(random);
        String nonce =
                node.name() + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
        return transport
                .sendAsync(sign(request, nonce).withTls(node.vouchers().isEmpty() ? null : tls()))
                .whenComplete((response, failure) -> {
                    if (failure != null) {
                        // It may come back with other settings.
                        nodes.remove(request.address(), node);
                    }
                })
                .thenApply(response -> new Exchange(nonce, response));
    }

    /** Made on demand, because it would slow each start of the CLI down. */
    private synchronized SSLContext tls() {
        if (tls == null) {
            tls = VouchedTrustManager.createContext(certificate -> nodes.values().stream()
                    .anyMatch(node -> node.vouchers().contains(signature.vouch(node.nonce(), certificate))));
        }
        return tls;
    }

    private ControlRequest sign(ControlRequest request, String nonce) {
        ControlSignature.Request signedFields = new ControlSignature.Request(
                request.method(),
                request.target(),
                PercentEncoding.encode(request.user()),
                Long.toString(epochMillis.getAsLong()),
                nonce);
        String digest = ControlSignature.digest(request.body());
        Map<String, String> headers = new LinkedHashMap<>(request.headers());
        headers.put("Content-Type", "application/json");
        headers.put(ControlVersion.HEADER, String.valueOf(ControlVersion.CURRENT));
        headers.put(ControlSignature.TIME_HEADER, signedFields.millis());
        headers.put(ControlSignature.NONCE_HEADER, signedFields.nonce());
        headers.put(ControlSignature.BODY_HEADER, digest);
        headers.put(ControlSignature.SIGNATURE_HEADER, signature.sign(signedFields, digest));
        if (!signedFields.user().isEmpty()) {
            headers.put(ControlSignature.USER_HEADER, signedFields.user());
        }
        return request.withHeaders(headers);
    }
}
