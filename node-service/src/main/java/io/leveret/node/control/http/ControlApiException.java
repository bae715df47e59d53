package io.leveret.node.control.http;

import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.auth.BackendUnavailableException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An exception that the control API turns into an HTTP error response. */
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

    /** Creates a 400 error whose "reason" field is a JSON array, for endpoints where clients expect an array. */
    public static ControlApiException badRequest(List<String> reasons) {
        return new ControlApiException(400, "bad_request", reasons);
    }

    public static ControlApiException badRequest(String reason) {
        return new ControlApiException(400, "bad_request", reason);
    }

    /** Creates the 404 error for an object that is named in the path but does not exist. */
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

    /** Maps an auth backend outage to 502. A 503 would cause a retry on another node, which would fail as well. */
    static ControlApiException of(BackendUnavailableException outage) {
        return new ControlApiException(502, "auth_backend_unavailable", String.valueOf(outage.getMessage()));
    }

    static ControlApiException of(AccessRefusedException denial) {
        BackendUnavailableException outage = denial.outage();
        if (outage != null) {
            return of(outage);
        }
        return denial.isPassive() ? badRequest(String.valueOf(denial.getMessage())) : accessRefused();
    }

    /** Maps an exception thrown by a handler to an HTTP error, or returns null if it is an internal error. */
    public static @Nullable ControlApiException fromException(RuntimeException e) {
        if (e instanceof ControlApiException refusal) {
            return refusal;
        } else if (e instanceof AccessRefusedException denial) {
            return of(denial);
        } else if (e instanceof BackendUnavailableException outage) {
            return of(outage);
        }
        // Constructors of names and definitions throw IllegalArgumentException with a message meant for users.
        return e instanceof IllegalArgumentException ? badRequest(String.valueOf(e.getMessage())) : null;
    }

    /** Creates a 503 error: nothing was changed, so the client may retry on another node. */
    public static ControlApiException unavailable(String reason) {
        return new ControlApiException(503, "unavailable", reason);
    }

    /** Creates a 504 error: the change was started, but its outcome is unknown. */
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

    /** Returns the response body. {@code reason} is a string, or a list where clients expect one. */
    public Map<String, Object> body() {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("error", error);
        body.put("reason", reason);
        return body;
    }
}
