package io.leveret.admin.connection;

import io.leveret.admin.web.page.ClientLink;
import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.ConnectionView;
import io.leveret.model.view.Rate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A row of the connection list. */
public record ConnectionRow(ConnectionView connection, InstantSource clock) {
    public String name() {
        return connection.name();
    }

    public ClientLink link() {
        return ClientLink.of(connection);
    }

    public String bytesReceived() {
        return Formats.bytes(connection.bytesReceived());
    }

    public String bytesSent() {
        return Formats.bytes(connection.bytesSent());
    }

    public String pending() {
        return Formats.bytes(connection.sendPending());
    }

    public String heartbeat() {
        return connection.timeout() == 0 ? "none" : "every " + connection.timeout() + " s";
    }

    /** Returns the TLS version and cipher, or {@code none} for a plain connection. */
    public String tls() {
        return connection.isTls() ? connection.tlsProtocol() + ", " + connection.tlsCipher() : "none";
    }

    public String label() {
        return Objects.requireNonNullElse(connection.userProvidedName(), "");
    }

    public Pill state() {
        String state = connection.state();
        String kind = switch (state) {
            case "blocked", "blocking" -> "bad";
            case "flow" -> "warn";
            case "running" -> "ok";
            default -> "";
        };
        return Pill.of(kind, state);
    }

    public String protocol() {
        return connection.protocol() + (connection.isTls() ? ", TLS" : "");
    }

    public String client() {
        Object product = connection.clientProperties().get("product");
        Object version = connection.clientProperties().get("version");
        return (product == null ? "" : product) + (version == null ? "" : " " + version);
    }

    public String received() {
        return perSecond(connection.bytesReceivedRate());
    }

    public String sent() {
        return perSecond(connection.bytesSentRate());
    }

    public String since() {
        return Formats.time(Instant.ofEpochMilli(connection.connectedAt()));
    }

    public String age() {
        return Formats.duration(Duration.ofMillis(clock.millis() - connection.connectedAt()));
    }

    private static String perSecond(@Nullable Rate rate) {
        return rate == null ? Formats.UNKNOWN : Formats.bytes(Math.round(rate.rate())) + "/s";
    }
}
