package io.leveret.ctl.client;

import io.leveret.model.control.ControlRequest;
import io.leveret.model.control.ControlResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;

/** Sends requests with {@code HttpURLConnection}, because {@code HttpTransport} is too slow to start for a CLI. */
final class UrlTransport {
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

    private UrlTransport() {}

    /** Sends the request and reads the whole response. A request timeout of 0 means no limit. */
    static ControlResponse send(ControlRequest request) throws IOException {
        int timeoutMillis = (int) request.timeout().toMillis();
        HttpURLConnection conn =
                (HttpURLConnection) request.reachableUri().toURL().openConnection();
        SSLContext tls = request.tls();
        if (tls != null) {
            ((HttpsURLConnection) conn).setSSLSocketFactory(tls.getSocketFactory());
        }
        conn.setConnectTimeout(
                timeoutMillis == 0 ? CONNECT_TIMEOUT_MILLIS : Math.min(timeoutMillis, CONNECT_TIMEOUT_MILLIS));
        conn.setReadTimeout(timeoutMillis);
        conn.setRequestMethod(request.method());
        request.headers().forEach(conn::setRequestProperty);
        if (request.body().length > 0) {
            conn.setDoOutput(true);
            conn.setFixedLengthStreamingMode(request.body().length);
            try (OutputStream out = conn.getOutputStream()) {
                out.write(request.body());
            }
        }
        int status = conn.getResponseCode();
        try (InputStream in = status < 400 ? conn.getInputStream() : conn.getErrorStream()) {
            return new ControlResponse(
                    request.uri(), status, conn::getHeaderField, in == null ? new byte[0] : in.readAllBytes());
        }
    }
}
