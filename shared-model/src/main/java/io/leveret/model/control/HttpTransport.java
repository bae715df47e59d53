package io.leveret.model.control;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;

/** Carries the requests of a {@link SignedClient} over pooled connections. Any thread. */
public final class HttpTransport implements SignedClient.Transport, SignedClient.AsyncTransport {
    private final Duration connectTimeout;
    private final HttpClient plain;
    /** A {@link SignedClient} has one context. */
    private final Map<SSLContext, HttpClient> secure = new ConcurrentHashMap<>();

    public HttpTransport(Duration connectTimeout) {
        this.connectTimeout = connectTimeout;
        this.plain = builder().build();
    }

    private HttpClient.Builder builder() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(connectTimeout);
    }

    private HttpClient client(ControlRequest request) {
        SSLContext tls = request.tls();
        return tls == null
                ? plain
                : secure.computeIfAbsent(
                        tls, context -> builder().sslContext(context).build());
    }

    /** @throws InterruptedIOException if the thread is interrupted, which it then still is */
    @Override
    public ControlResponse send(ControlRequest request) throws IOException {
        try {
            return response(client(request).send(http(request), HttpResponse.BodyHandlers.ofByteArray()));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + request.address());
        }
    }

    @Override
    public CompletableFuture<ControlResponse> sendAsync(ControlRequest request) {
        return client(request)
                .sendAsync(http(request), HttpResponse.BodyHandlers.ofByteArray())
                .thenApply(HttpTransport::response);
    }

    private static HttpRequest http(ControlRequest request) {
        HttpRequest.Builder http = HttpRequest.newBuilder(request.uri())
                .timeout(request.timeout())
                .method(request.method(), HttpRequest.BodyPublishers.ofByteArray(request.body()));
        // A user may type what no header can carry.
        request.headers().forEach((name, value) -> http.header(name, value.replaceAll("[^ -~]", "?")));
        return http.build();
    }

    private static ControlResponse response(HttpResponse<byte[]> http) {
        HttpHeaders headers = http.headers();
        return new ControlResponse(
                http.uri(), http.statusCode(), name -> headers.firstValue(name).orElse(null), http.body());
    }
}
