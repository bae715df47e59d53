package io.leveret.node.stomp;

import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.clients.ClientErrorMapper;
import io.leveret.node.clients.ClientLogin;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An error that is reported to the client as an ERROR frame, with {@code getMessage()} as its body. An error that
 * RabbitMQ also sends has RabbitMQ's body, including any final line feed.
 */
final class StompException extends RuntimeException {

    private static final String REASON = "reason";

    private final String title;
    private final boolean isFatal;
    private final transient Map<String, String> headers;

    private StompException(String title, String detail, boolean isFatal, Map<String, String> headers) {
        super(detail, null, false, false);
        this.title = title;
        this.isFatal = isFatal;
        this.headers = headers;
    }

    /** Creates a non-fatal error: the frame is ignored and the connection stays open, as in RabbitMQ. */
    static StompException nonFatal(String title, String detail) {
        return new StompException(title, detail, false, Map.of());
    }

    static StompException fatal(String title, String detail) {
        return new StompException(title, detail, true, Map.of());
    }

    /** Creates a fatal error that is named after an AMQP reply code such as {@code NOT_FOUND}, as in RabbitMQ. */
    static StompException ofCode(String code, String reason) {
        return fatal(code.toLowerCase(Locale.ROOT), code + " - " + reason);
    }

    static StompException of(Throwable thrown) {
        if (thrown instanceof StompException stompException) {
            return stompException;
        }
        BrokerException refusal = ClientErrorMapper.toClientError(thrown);
        return ofCode(refusal.kind().name(), String.valueOf(refusal.getMessage()));
    }

    /** Returns a copy with an additional header, or this exception if the value is null. */
    StompException withHeader(String header, @Nullable String value) {
        if (value == null) {
            return this;
        }
        Map<String, String> extendedHeaders = new LinkedHashMap<>(headers);
        extendedHeaders.put(header, value);
        return new StompException(title, detail(), isFatal, extendedHeaders);
    }

    /** Returns a copy with a cause that RabbitMQ's body omits. It is sent as a header, and logged. */
    StompException withReason(String reason) {
        return withHeader(REASON, reason);
    }

    /** The value of the {@code message} header. */
    String title() {
        return title;
    }

    String detail() {
        return String.valueOf(getMessage());
    }

    boolean isFatal() {
        return isFatal;
    }

    Map<String, String> headers() {
        return headers;
    }

    /** Formats the error as a single sanitised line, because it may contain client input. */
    String forLog() {
        String line = ClientLogin.sanitizeForLog(title + ": " + detail().strip());
        String reason = headers.get(REASON);
        return reason == null ? line : line + " (" + ClientLogin.sanitizeForLog(reason) + ")";
    }
}
