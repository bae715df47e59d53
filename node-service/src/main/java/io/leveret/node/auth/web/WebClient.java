package io.leveret.node.auth.web;

import io.leveret.model.Causes;
import io.leveret.node.broker.auth.BackendUnavailableException;
import io.leveret.node.tls.ClientTls;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.function.Consumer;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/**
 * Sends a backend's requests over pooled connections, and follows no redirect. Calls block, and fail with
 * {@link BackendUnavailableException}, whose reason has no query or body. Any thread.
 */
public final class WebClient {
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

    public WebClient(String backend, ClientTls tls, Duration connectTimeout, Duration readTimeout, int bodyBytesMax) {
        this.backend = backend;
        this.tls = tls.forRequests();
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
        HttpURLConnection request = null;
        String failure;
        try {
            request = open(address);
            if (form != null) {
                request.setDoOutput(true);
                request.setRequestProperty("Content-Type", "application/x-www-form-urlencoded");
                try (OutputStream out = request.getOutputStream()) {
                    out.write(form.getBytes(StandardCharsets.US_ASCII));
                }
            }
            int status = request.getResponseCode();
            if (status >= HttpURLConnection.HTTP_MULT_CHOICE) {
                request.disconnect();
                return new Response(status, "");
            }
            InputStream in = request.getInputStream();
            byte[] body = in.readNBytes(bodyBytesMax + 1);
            if (body.length <= bodyBytesMax) {
                // The connection returns to the pool.
                in.close();
                return new Response(status, new String(body, StandardCharsets.UTF_8));
            }
            failure = "the response from " + address + " exceeds the limit of " + (bodyBytesMax >> 10) + " KiB";
        } catch (IOException e) {
            // Some messages of the JDK have the whole URL.
            failure = Causes.requestFailed(address, readTimeout, e).replaceAll("\\?\\S*", "");
        }
        if (request != null) {
            request.disconnect();
        }
        throw new BackendUnavailableException(backend, failure);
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
