package io.leveret.admin.cluster;

import io.leveret.model.control.ApiError;

/** Thrown when a node refuses a request. Nothing was changed. */
public final class BrokerRefusedException extends RuntimeException {
    private final int status;
    private final transient ApiError error;
    private final String body;
    private final String path;

    public BrokerRefusedException(int status, ApiError error, String body, String path) {
        super(error.reason());
        this.status = status;
        this.error = error;
        this.body = body;
        this.path = path;
    }

    public int status() {
        return status;
    }

    public ApiError error() {
        return error;
    }

    /** Returns the response body, or an empty string if there was none. */
    public String body() {
        return body;
    }

    /** Returns the encoded request path, such as {@code /control/queues/%2F/orders}. */
    public String path() {
        return path;
    }
}
