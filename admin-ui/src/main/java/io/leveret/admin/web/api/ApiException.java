package io.leveret.admin.web.api;

import java.util.LinkedHashMap;
import java.util.Map;

/** Thrown when an HTTP API request is rejected in this process, rather than by a broker node. */
public final class ApiException extends RuntimeException {
    private final int status;
    private final String error;
    private final transient Object reason;
    private final transient Map<String, String> headers = new LinkedHashMap<>();

    /** Creates an error. {@code reason} is a message, or a list for errors that RabbitMQ reports as a list. */
    public ApiException(int status, String error, Object reason) {
        super(reason.toString());
        this.status = status;
        this.error = error;
        this.reason = reason;
    }

    public static ApiException badRequest(Object reason) {
        return new ApiException(400, "bad_request", reason);
    }

    public static ApiException notFound() {
        return new ApiException(404, "Object Not Found", "Not Found");
    }

    public ApiException withHeader(String name, String value) {
        headers.put(name, value);
        return this;
    }

    int status() {
        return status;
    }

    Map<String, String> headers() {
        return headers;
    }

    Map<String, Object> body() {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("error", error);
        body.put("reason", reason);
        return body;
    }
}
