package io.leveret.node.broker.auth.httpclient;

import io.leveret.model.Causes;
import io.leveret.node.broker.auth.BackendUnavailableException;
import io.leveret.node.runtime.Deadline;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/**
 * Sends a backend's HTTP requests over pooled connections, without following redirects. Calls block, and fail with a
 * {@link BackendUnavailableException} whose reason omits query and body. A request takes at most the sum of both
 * timeouts, plus one more read of the body. Thread-safe.
 */
public final class WebClient {
    private static final int READ_BUFFER_BYTES = 4_096;

    private final String backend;
    private final Consumer<HttpsURLConnection> tlsConfigurer;
    private final Duration connectTimeout;
    private final Duration readTimeout;
    private final int maxBodyBytes;

    /** @param body the response body, which may contain a password; empty for an error status */
    public record Response(int status, String body) {
        @Override
        public String toString() {
            return "HTTP " + status;
        }
    }

    public WebClient(
            String backend,
            Consumer<HttpsURLConnection> tlsConfigurer,
            Duration connectTimeout,
            Duration readTimeout,
            int maxBodyBytes) {
        this.backend = backend;
        this.tlsConfigurer = tlsConfigurer;
        this.connectTimeout = connectTimeout;
        this.readTimeout = readTimeout;
        this.maxBodyBytes = maxBodyBytes;
    }

    public Response get(WebAddress address) {
        return send(address, null);
    }

    /** Sends a GET request with the given percent-encoded query. */
    public Response get(WebAddress address, String query) {
        return send(address.withQuery(query), null);
    }

    /** Sends a POST request with the given percent-encoded form. */
    public Response post(WebAddress address, String form) {
        return send(address, form);
    }

    private Response send(WebAddress address, @Nullable String form) {
        try {
            return execute(address, open(address), form);
        } catch (IOException e) {
            // Remove the query, because some JDK messages contain the whole URL.
            throw new BackendUnavailableException(
                    backend, Causes.requestFailed(address, readTimeout, e).replaceAll("\\?\\S*", ""));
        }
    }

    @SuppressWarnings("IllegalCatch") // the JDK may throw anything when another thread disconnects
    private Response execute(WebAddress address, HttpURLConnection request, @Nullable String form) throws IOException {
        Duration timeout = connectTimeout.plus(readTimeout);
        // disconnect() blocks while the body is being read, so readBody() checks the deadline itself.
        AtomicBoolean awaitsHeaders = new AtomicBoolean(true);
        Deadline deadline = new Deadline(timeout, () -> {
            if (awaitsHeaders.get()) {
                request.disconnect();
            }
        });
        try (deadline) {
            int status = sendAndReadStatus(request, form);
            awaitsHeaders.set(false);
            if (status >= HttpURLConnection.HTTP_MULT_CHOICE) {
                request.disconnect();
                return new Response(status, "");
            }
            return new Response(status, readBody(address, request, deadline));
        } catch (IOException | RuntimeException e) {
            if (!deadline.isExpired() || !awaitsHeaders.get()) {
                request.disconnect();
            }
            if (deadline.isExpired()) {
                throw new BackendUnavailableException(backend, Causes.timedOut("request to " + address, timeout));
            }
            throw e;
        }
    }

    private static int sendAndReadStatus(HttpURLConnection request, @Nullable String form) throws IOException {
        if (form != null) {
            request.setDoOutput(true);
            request.setRequestProperty("Content-Type", "application/x-www-form-urlencoded");
            try (OutputStream out = request.getOutputStream()) {
                out.write(form.getBytes(StandardCharsets.US_ASCII));
            }
        }
        return request.getResponseCode();
    }

    private String readBody(WebAddress address, HttpURLConnection request, Deadline deadline) throws IOException {
        InputStream in = request.getInputStream();
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        byte[] buffer = new byte[READ_BUFFER_BYTES];
        while (body.size() <= maxBodyBytes) {
            int count = in.read(buffer);
            if (deadline.isExpired()) {
                throw new SocketTimeoutException();
            } else if (count < 0) {
                // Closing the stream returns the connection to the pool.
                in.close();
                return body.toString(StandardCharsets.UTF_8);
            }
            body.write(buffer, 0, count);
        }
        throw new BackendUnavailableException(
                backend, "the response from " + address + " exceeds the limit of " + (maxBodyBytes >> 10) + " KiB");
    }

    private HttpURLConnection open(WebAddress address) throws IOException {
        HttpURLConnection request = (HttpURLConnection) address.url().openConnection();
        if (request instanceof HttpsURLConnection https) {
            tlsConfigurer.accept(https);
        }
        request.setInstanceFollowRedirects(false);
        request.setConnectTimeout((int) connectTimeout.toMillis());
        request.setReadTimeout((int) readTimeout.toMillis());
        request.setRequestProperty("Accept", "*/*");
        String userInfo = address.url().getUserInfo();
        if (userInfo != null) {
            byte[] decoded = URLDecoder.decode(userInfo.replace("+", "%2B"), StandardCharsets.UTF_8)
                    .getBytes(StandardCharsets.UTF_8);
            request.setRequestProperty(
                    "Authorization", "Basic " + Base64.getEncoder().encodeToString(decoded));
        }
        return request;
    }
}
