package io.leveret.admin.security;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Objects;
import org.springframework.http.HttpHeaders;

/** The admin may be served under a path prefix, which its own code does not see. */
public final class RequestPaths {
    public static final String SSO_START = "/login/sso";

    /** RabbitMQ's redirect URI, so that clients that are registered for it keep working. */
    public static final String SSO_CALLBACK = "/js/oidc-oauth/login-callback.html";

    private RequestPaths() {}

    /** The URL under which the browser reaches the admin, without a slash at its end. A proxy must pass the host on. */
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
