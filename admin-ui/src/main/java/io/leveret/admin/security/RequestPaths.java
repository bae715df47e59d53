package io.leveret.admin.security;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Objects;
import org.springframework.http.HttpHeaders;

/** Helpers for request paths that work whether or not the application is served under a path prefix. */
public final class RequestPaths {
    public static final String SSO_START = "/login/sso";

    /** The OAuth 2 redirect path. It is the same as RabbitMQ's, so that existing client registrations work. */
    public static final String SSO_CALLBACK = "/js/oidc-oauth/login-callback.html";

    private RequestPaths() {}

    /** Returns the base URL as the browser sees it, without a trailing slash. Proxies must keep the Host header. */
    public static String baseUrl(HttpServletRequest request) {
        return (request.isSecure() ? "https://" : "http://")
                + Objects.requireNonNullElse(request.getHeader(HttpHeaders.HOST), request.getServerName())
                + request.getContextPath();
    }

    /** Returns the URL-encoded request path, without the context path. */
    public static String of(HttpServletRequest request) {
        return request.getRequestURI().substring(request.getContextPath().length());
    }
}
