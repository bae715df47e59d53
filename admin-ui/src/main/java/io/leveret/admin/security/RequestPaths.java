package io.leveret.admin.security;

import jakarta.servlet.http.HttpServletRequest;

/** The admin may be served under a path prefix, which its own code does not see. */
public final class RequestPaths {
    private RequestPaths() {}

    /** The encoded path of the request, without the prefix. */
    public static String of(HttpServletRequest request) {
        return request.getRequestURI().substring(request.getContextPath().length());
    }
}
