package io.leveret.model.control;

import io.leveret.model.PercentEncoding;
import io.leveret.model.ServerTrust;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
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
 * The control API client used by nodes, the admin server and the CLI. It signs each request ({@link ControlSignature}),
 * and retries once if the node's name expired ({@link Receivers}). On first contact it sends an empty probe request. The
 * node rejects the probe with a response that names its process and indicates TLS support.
 *
 * <p>Caches one entry per node address. Thread-safe.
 */
public final class SignedClient {
    private static final int NONCE_BYTES = 18;
    private static final int HTTP_UNAUTHORIZED = 401;

    private final ControlSignature signature;
    private final LongSupplier epochMillis;
    private final Consumer<byte[]> randomBytes;
    private final boolean isTlsRequired;
    private final Map<String, Node> nodes = new ConcurrentHashMap<>();
    private final ClockOffsets clockOffsets = new ClockOffsets();
    private @Nullable SSLContext tls;

    /** A node process. {@code vouchers} are HMACs of its certificates and {@code nonce}, and empty without TLS. */
    private record Node(String name, String nonce, List<String> vouchers) {
        static final Node UNKNOWN = new Node("", "", List.of());
    }

    private record Exchange(String nonce, ControlResponse response) {}

    /** Sends a request unmodified, and waits for the response. */
    @FunctionalInterface
    public interface Transport {
        ControlResponse send(ControlRequest request) throws IOException;
    }

    /** Sends a request unmodified, without blocking. */
    @FunctionalInterface
    public interface AsyncTransport {
        CompletableFuture<ControlResponse> sendAsync(ControlRequest request);
    }

    /**
     * @param randomBytes fills an array with cryptographically secure random bytes
     * @param isTlsRequired if false, an attacker who can alter the probe's response can downgrade to plain HTTP
     */
    public SignedClient(
            ControlSignature signature, LongSupplier epochMillis, Consumer<byte[]> randomBytes, boolean isTlsRequired) {
        this.signature = signature;
        this.epochMillis = epochMillis;
        this.randomBytes = randomBytes;
        this.isTlsRequired = isTlsRequired;
    }

    public ClockOffsets clockOffsets() {
        return clockOffsets;
    }

    public ControlResponse send(ControlRequest request, Transport transport) throws IOException {
        try {
            return sendAsync(request, signed -> sendBlocking(signed, transport)).join();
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
        Node known = nodes.get(request.address());
        if (known == null) {
            return probeAndSend(request, transport);
        }
        // If the TLS handshake fails, the certificate was changed or removed. Nothing was sent, so it is safe to retry.
        return sendTo(known, request, transport)
                .exceptionallyCompose(failure -> failure.getCause() instanceof SSLHandshakeException
                        ? probeAndSend(request, transport)
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<ControlResponse> probeAndSend(ControlRequest request, AsyncTransport transport) {
        ControlRequest probe =
                ControlRequest.of(request.address(), "GET", "/control/greeting", new byte[0], request.timeout());
        return exchange(Node.UNKNOWN, probe, transport)
                .thenCompose(result -> result.response().status() == HTTP_UNAUTHORIZED
                        ? CompletableFuture.completedFuture(result.response())
                        : sendTo(updateNode(request.address(), result), request, transport));
    }

    private CompletableFuture<ControlResponse> sendTo(Node node, ControlRequest request, AsyncTransport transport) {
        return exchange(node, request, transport)
                .thenCompose(first -> first.response().status() == Receivers.MISDIRECTED
                                && first.response().header(Receivers.HEADER) != null
                        ? exchange(updateNode(request.address(), first), request, transport)
                        : CompletableFuture.completedFuture(first))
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
        long sentAtMillis = epochMillis.getAsLong();
        return transport
                .sendAsync(sign(request, nonce).withTls(node.vouchers().isEmpty() ? null : tls()))
                .whenComplete((response, failure) -> {
                    String remoteTime = failure == null ? response.header(ClockOffsets.HEADER) : null;
                    clockOffsets.update(request.address(), remoteTime, sentAtMillis, epochMillis.getAsLong());
                    if (failure != null) {
                        // Drop the cached entry, because the node may restart with different TLS settings.
                        nodes.remove(request.address(), node);
                    }
                })
                .thenApply(response -> new Exchange(nonce, response));
    }

    /** Returns the TLS context, created lazily because it would slow down every start of the CLI. */
    private synchronized SSLContext tls() {
        if (tls == null) {
            tls = ServerTrust.createContext(ServerTrust.ofVerifier(this::checkVouchedFor));
        }
        return tls;
    }

    /**
     * Trusts only certificates that a node has authenticated with an HMAC of the cluster secret. A client needs no CA
     * file, may reach a node at any address, and cannot mistake the holder of a client certificate for a node.
     */
    private void checkVouchedFor(X509Certificate[] chain) throws CertificateException {
        for (Node node : nodes.values()) {
            if (chain.length > 0 && node.vouchers().contains(signature.vouch(node.nonce(), chain[0].getEncoded()))) {
                return;
            }
        }
        throw new CertificateException("untrusted certificate: no node with the cluster secret has vouched for it");
    }

    private ControlRequest sign(ControlRequest request, String nonce) {
        ControlSignature.Request fields = new ControlSignature.Request(
                request.method(),
                request.target(),
                PercentEncoding.encode(request.user()),
                Long.toString(epochMillis.getAsLong()),
                nonce);
        String digest = ControlSignature.digest(request.body());
        Map<String, String> headers = new LinkedHashMap<>(request.headers());
        headers.put("Content-Type", "application/json");
        headers.put(ControlVersion.HEADER, String.valueOf(ControlVersion.CURRENT));
        headers.put(ControlSignature.TIME_HEADER, fields.millis());
        headers.put(ControlSignature.NONCE_HEADER, fields.nonce());
        headers.put(ControlSignature.BODY_HEADER, digest);
        headers.put(ControlSignature.SIGNATURE_HEADER, signature.sign(fields, digest));
        if (!fields.user().isEmpty()) {
            headers.put(ControlSignature.USER_HEADER, fields.user());
        }
        return request.withHeaders(headers);
    }
}
