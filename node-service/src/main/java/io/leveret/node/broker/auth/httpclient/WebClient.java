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
 * Sends a backend's requests over pooled connections, and follows no redirect. Calls block, and fail with
 * {@link BackendUnavailableException}, whose reason has no query or body. A whole request has the sum of both
 * timeouts, and at most one more read of the body. Any thread.
 */
public final class WebClient {
    private static final int PART_BYTES = 4_096;

    private final String backend;
    private final Consumer<HttpsURLConnection> tls;
    private final Duration connectTimeout;
    private final Duration readTimeout;
    private final int bodyBytesMax;

    /** @param body empty unless the status is a success. It may echo a password. */
    public record Response(int status, String body) {
        @Override
        public String toString() {
            return "HTTP " + status;
        }
    }

    public WebClient(
            String backend,
            Consumer<HttpsURLConnection> tls,
            Duration connectTimeout,
            Duration readTimeout,
            int bodyBytesMax) {
        this.backend = backend;
        this.tls = tls;
        this.connectTimeout = connectTimeout;
        this.readTimeout = readTimeout;
        this.bodyBytesMax = bodyBytesMax;
    }

    public Response get(WebAddress address) {
        return send(address, null);
    }

    /** @param query percent-encoded */
    public Response get(WebAddress address, String query) {
        return send(address.with(query), null);
    }

    /** @param form percent-encoded */
    public Response post(WebAddress address, String form) {
        return send(address, form);
    }

    private Response send(WebAddress address, @Nullable String form) {
        try {
            return sendInTime(address, open(address), form);
        } catch (IOException e) {
            // Some messages of the JDK have the whole URL.
            throw new BackendUnavailableException(
                    backend, Causes.requestFailed(address, readTimeout, e).replaceAll("\\?\\S*", ""));
        }
    }

    @SuppressWarnings("IllegalCatch") // the JDK may throw anything when another thread disconnects
    private Response sendInTime(WebAddress address, HttpURLConnection request, @Nullable String form)
            throws IOException {
        Duration timeout = connectTimeout.plus(readTimeout);
        // During a read of the body, a disconnect would block. So the reader itself looks at the deadline.
        AtomicBoolean awaitsHeaders = new AtomicBoolean(true);
        Deadline deadline = new Deadline(timeout, () -> {
            if (awaitsHeaders.get()) {
                request.disconnect();
            }
        });
        try (deadline) {
            int status = status(request, form);
            awaitsHeaders.set(false);
            if (status >= HttpURLConnection.HTTP_MULT_CHOICE) {
                request.disconnect();
                return new Response(status, "");
            }
            return new Response(status, body(address, request, deadline));
        } catch (IOException | RuntimeException e) {
            if (!deadline.hasPassed() || !awaitsHeaders.get()) {
                request.disconnect();
            }
            if (deadline.hasPassed()) {
                throw new BackendUnavailableException(backend, Causes.timedOut("request to " + address, timeout));
            }
            throw e;
        }
    }

    private static int status(HttpURLConnection request, @Nullable String form) throws IOException {
        if (form != null) {
            request.setDoOutput(true);
            request.setRequestProperty("Content-Type", "application/x-www-form-urlencoded");
            try (OutputStream out = request.getOutputStream()) {
                out.write(form.getBytes(StandardCharsets.US_ASCII));
            }
        }
        return request.getResponseCode();
    }

    private String body(WebAddress address, HttpURLConnection request, Deadline deadline) throws IOException {
        InputStream in = request.getInputStream();
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        byte[] part = new byte[PART_BYTES];
        while (body.size() <= bodyBytesMax) {
            int count = in.read(part);
            if (deadline.hasPassed()) {
                throw new SocketTimeoutException();
            } else if (count < 0) {
                // The connection returns to the pool.
                in.close();
                return body.toString(StandardCharsets.UTF_8);
            }
            body.write(part, 0, count);
        }
        throw new BackendUnavailableException(
                backend, "the response from " + address + " exceeds the limit of " + (bodyBytesMax >> 10) + " KiB");
    }

    private HttpURLConnection open(WebAddress address) throws IOException {
        HttpURLConnection request = (HttpURLConnection) address.url().openConnection();
        if (request instanceof HttpsURLConnection secure) {
            tls.accept(secure);
        }
        request.setInstanceFollowRedirects(false);
        request.setConnectTimeout((int) connectTimeout.toMillis());
        request.setReadTimeout((int) readTimeout.toMillis());
        request.setRequestProperty("Accept", "*/*");
        String login = address.url().getUserInfo();
        if (login != null) {
            byte[] decoded = URLDecoder.decode(login.replace("+", "%2B"), StandardCharsets.UTF_8)
                    .getBytes(StandardCharsets.UTF_8);
            request.setRequestProperty(
                    "Authorization", "Basic " + Base64.getEncoder().encodeToString(decoded));
        }
        return request;
    }
}
