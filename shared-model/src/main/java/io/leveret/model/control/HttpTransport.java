package io.leveret.model.control;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Carries the requests of a {@link SignedClient} over pooled connections. Any thread. */
public final class HttpTransport implements SignedClient.Transport, SignedClient.AsyncTransport {
    private final HttpClient client;

    public HttpTransport(Duration connectTimeout) {
        this.client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(connectTimeout)
                .build();
    }

    /** @throws InterruptedIOException if the thread is interrupted, which it then still is */
    @Override
    public ControlResponse send(ControlRequest request) throws IOException {
        try {
            return response(client.send(http(request), HttpResponse.BodyHandlers.ofByteArray()));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + request.address());
        }
    }

    @Override
    public CompletableFuture<ControlResponse> sendAsync(ControlRequest request) {
        return client.sendAsync(http(request), HttpResponse.BodyHandlers.ofByteArray())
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
