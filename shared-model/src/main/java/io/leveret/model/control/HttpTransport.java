package io.leveret.model.control;

import io.leveret.model.ServerTrust;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;

/** Sends the requests of a {@link SignedClient} over pooled connections. Thread-safe. */
public final class HttpTransport implements SignedClient.Transport, SignedClient.AsyncTransport {
    /** Plain HTTP clients by connect timeout. Transports share them, because each has its own threads and buffers. */
    private static final Map<Duration, HttpClient> PLAIN_CLIENTS = new ConcurrentHashMap<>();

    private final Duration connectTimeout;
    private final HttpClient plainClient;
    /** HTTP clients by TLS context. The map stays small, because each {@link SignedClient} has only one context. */
    private final Map<SSLContext, HttpClient> tlsClients = new ConcurrentHashMap<>();
    /** Runs DNS lookups, which may be slow and must not block callers of {@link #sendAsync}. */
    private final Executor dnsExecutor = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "control-look-up");
        thread.setDaemon(true);
        return thread;
    });

    public HttpTransport(Duration connectTimeout) {
        this.connectTimeout = connectTimeout;
        this.plainClient = PLAIN_CLIENTS.computeIfAbsent(
                connectTimeout,
                timeout -> builder().sslContext(unusedTlsContext()).build());
    }

    /** Returns a context that trusts nobody. Without one, a client would load Java's trust store and retain it. */
    private static SSLContext unusedTlsContext() {
        return ServerTrust.createContext(ServerTrust.ofVerifier(chain -> {
            throw new CertificateException("this client is for plain HTTP");
        }));
    }

    private HttpClient.Builder builder() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(connectTimeout);
    }

    private HttpClient client(ControlRequest request) {
        SSLContext tls = request.tls();
        return tls == null
                ? plainClient
                : tlsClients.computeIfAbsent(
                        tls, ctx -> builder().sslContext(ctx).build());
    }

    /** Sends a request and waits. An interrupt causes {@link InterruptedIOException}, and the flag stays set. */
    @Override
    public ControlResponse send(ControlRequest request) throws IOException {
        try {
            return toResponse(
                    request,
                    client(request)
                            .send(
                                    toHttpRequest(request, resolveUri(request)),
                                    HttpResponse.BodyHandlers.ofByteArray()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + request.address());
        }
    }

    @Override
    public CompletableFuture<ControlResponse> sendAsync(ControlRequest request) {
        return request.needsDnsLookup()
                ? CompletableFuture.supplyAsync(() -> resolveUnchecked(request), dnsExecutor)
                        .thenCompose(uri -> sendAsync(request, uri))
                : sendAsync(request, request.uri());
    }

    private CompletableFuture<ControlResponse> sendAsync(ControlRequest request, URI uri) {
        return client(request)
                .sendAsync(toHttpRequest(request, uri), HttpResponse.BodyHandlers.ofByteArray())
                .thenApply(response -> toResponse(request, response));
    }

    private static URI resolveUnchecked(ControlRequest request) {
        try {
            return resolveUri(request);
        } catch (ConnectException e) {
            throw new CompletionException(e);
        }
    }

    /** Resolves the URI. Like {@link HttpClient}, reports an unknown host as a connect failure (nothing was sent). */
    private static URI resolveUri(ControlRequest request) throws ConnectException {
        try {
            return request.reachableUri();
        } catch (UnknownHostException e) {
            throw new ConnectException("cannot resolve host " + e.getMessage());
        }
    }

    private static HttpRequest toHttpRequest(ControlRequest request, URI uri) {
        HttpRequest.Builder builder = HttpRequest.newBuilder(uri)
                .timeout(request.timeout())
                .method(request.method(), HttpRequest.BodyPublishers.ofByteArray(request.body()));
        // Header values may contain user input, so replace characters that are not valid in a header.
        request.headers().forEach((name, value) -> builder.header(name, value.replaceAll("[^ -~]", "?")));
        return builder.build();
    }

    private static ControlResponse toResponse(ControlRequest request, HttpResponse<byte[]> response) {
        HttpHeaders headers = response.headers();
        return new ControlResponse(
                request.uri(),
                response.statusCode(),
                name -> headers.firstValue(name).orElse(null),
                response.body());
    }
}
