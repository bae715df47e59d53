package io.leveret.node.control.http;

import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.auth.BackendUnavailableException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An exception that is answered with an HTTP error. */
public final class ControlApiException extends RuntimeException {
    private final int status;
    private final String error;
    private final transient Object reason;

    public ControlApiException(int status, String error, String reason) {
        this(status, error, (Object) reason);
    }

    private ControlApiException(int status, String error, Object reason) {
        super(reason.toString(), null, false, false);
        this.status = status;
        this.error = error;
        this.reason = reason;
    }

    /** Clients know this reason as a list of words. */
    public static ControlApiException badRequest(List<String> reasons) {
        return new ControlApiException(400, "bad_request", reasons);
    }

    public static ControlApiException badRequest(String reason) {
        return new ControlApiException(400, "bad_request", reason);
    }

    /** The object in the path does not exist. */
    public static ControlApiException notFound() {
        return new ControlApiException(404, "Object Not Found", "Not Found");
    }

    public static ControlApiException vhostNotFound() {
        return new ControlApiException(404, "not_found", "vhost_not_found");
    }

    public static ControlApiException accessRefused() {
        return new ControlApiException(401, "not_authorised", "Access refused.");
    }

    public static ControlApiException loginFailed() {
        return new ControlApiException(401, "not_authorised", "Login failed");
    }

    /** Not 503, because another node would hardly do better, and this one is healthy. */
    static ControlApiException of(BackendUnavailableException outage) {
        return new ControlApiException(502, "auth_backend_unavailable", String.valueOf(outage.getMessage()));
    }

    static ControlApiException of(AccessRefusedException accessRefusal) {
        BackendUnavailableException outage = accessRefusal.outage();
        if (outage != null) {
            return of(outage);
        }
        return accessRefusal.isPassive() ? badRequest(String.valueOf(accessRefusal.getMessage())) : accessRefused();
    }

    /** The refusal that an exception of a handler stands for; null for a fault of ours. */
    public static @Nullable ControlApiException fromException(RuntimeException thrown) {
        if (thrown instanceof ControlApiException refusal) {
            return refusal;
        } else if (thrown instanceof AccessRefusedException accessRefusal) {
            return of(accessRefusal);
        } else if (thrown instanceof BackendUnavailableException outage) {
            return of(outage);
        }
        // Names and definitions refuse wrong values in this way, with a sentence for the user.
        return thrown instanceof IllegalArgumentException ? badRequest(String.valueOf(thrown.getMessage())) : null;
    }

    /** Nothing was changed, so the client may ask another node. */
    public static ControlApiException unavailable(String reason) {
        return new ControlApiException(503, "unavailable", reason);
    }

    /** The change was started, and its outcome is unknown. */
    public static ControlApiException unknownOutcome(String reason) {
        return new ControlApiException(504, "unknown_outcome", reason);
    }

    public int status() {
        return status;
    }

    public String error() {
        return error;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }

    /** The body of the answer. {@code reason} is a sentence, or a list where clients expect one. */
    public Map<String, Object> body() {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("error", error);
        body.put("reason", reason);
        return body;
    }
}
