package io.leveret.admin.security;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Objects;
import org.springframework.http.HttpHeaders;

/** Request path helpers that hide the path prefix under which the admin may be served. */
public final class RequestPaths {
    public static final String SSO_START = "/login/sso";

    /** RabbitMQ's redirect URI, so that clients that are registered for it keep working. */
    public static final String SSO_CALLBACK = "/js/oidc-oauth/login-callback.html";

    private RequestPaths() {}

    /** Returns the admin's external base URL, without a trailing slash. A proxy must preserve the Host header. */
    public static String baseUrl(HttpServletRequest request) {
        return (request.isSecure() ? "https://" : "http://")
                + Objects.requireNonNullElse(request.getHeader(HttpHeaders.HOST), request.getServerName())
                + request.getContextPath();
    }

    /** The encoded path of the request, without the prefix. */
    public static String of(HttpServletRequest request) {
        return request.getRequestURI().substring(request.getContextPath().length());
    }
}
