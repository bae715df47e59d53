package io.leveret.admin.security;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.web.authentication.RememberMeServices;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Accepts large forms only from authenticated users, and only as many concurrently as {@link RequestBodyLimiter}
 * allows. It runs before the CSRF check, which makes Tomcat read the whole form.
 */
final class LargeFormFilter extends OncePerRequestFilter {
    /** The assumed size of a form of unknown length: {@code max-request-size} in application.yaml. */
    private static final long MAX_BYTES = 41 << 20;

    private final RequestBodyLimiter limiter;
    private final RememberMeServices loginCookie;

    LargeFormFilter(RequestBodyLimiter limiter, RememberMeServices loginCookie) {
        this.limiter = limiter;
        this.loginCookie = loginCookie;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        boolean isChunked = request.getHeader(HttpHeaders.TRANSFER_ENCODING) != null;
        long bytes = isChunked ? Math.min(MAX_BYTES, limiter.maxBodyBytes()) : request.getContentLengthLong();
        if (bytes > RequestBodyLimiter.SMALL_BODY_BYTES && !isLoggedIn(request, response)) {
            refuse(
                    response,
                    isChunked ? 411 : 413,
                    "without a login a form needs a Content-Length of at most " + RequestBodyLimiter.SMALL_BODY_BYTES
                            + " bytes. Log in, and send it again");
            return;
        }
        try (RequestBodyLimiter.Reservation reservation = limiter.newReservation()) {
            try {
                reservation.reserve(bytes);
            } catch (RequestBodyLimiter.RefusedException e) {
                refuse(response, e.status(), String.valueOf(e.getMessage()));
                return;
            }
            chain.doFilter(request, response);
        }
    }

    /** Whether the user has a session or a login cookie. The session may be on another admin instance. */
    private boolean isLoggedIn(HttpServletRequest request, HttpServletResponse response) {
        return SecurityContextHolder.getContext().getAuthentication() != null
                || loginCookie.autoLogin(request, response) != null;
    }

    /** Writes the error response directly, because rendering an error page might read the oversized form. */
    private static void refuse(HttpServletResponse response, int status, String reason) throws IOException {
        response.setStatus(status);
        response.setContentType(MediaType.TEXT_PLAIN_VALUE);
        response.getWriter().print("The form was not read: " + reason + ".\n");
    }
}
