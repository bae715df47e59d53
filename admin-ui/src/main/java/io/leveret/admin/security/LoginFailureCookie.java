package io.leveret.admin.security;

import io.leveret.admin.cluster.ClusterSettings;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import org.springframework.stereotype.Component;

/** Passes a login error to the login page in a cookie, because a URL parameter would let anyone inject text. */
@Component
public class LoginFailureCookie {
    private static final Duration VALIDITY = Duration.ofMinutes(5);
    private static final int MAX_CHARS = 600;

    private final EncryptedCookie<String> cookie;
    private final Clock clock;

    LoginFailureCookie(ClusterSettings cluster, Clock clock) {
        this.cookie = new EncryptedCookie<>("leveret-failure", String.class, cluster.sharedSecret(), clock);
        this.clock = clock;
    }

    /** Redirects to the login page, which displays the message. */
    public void redirect(String message, HttpServletRequest request, HttpServletResponse response) throws IOException {
        String truncated = message.length() > MAX_CHARS ? message.substring(0, MAX_CHARS) + "…" : message;
        cookie.write(truncated, clock.millis() + VALIDITY.toMillis(), request, response);
        response.sendRedirect(request.getContextPath() + "/login?error=reason");
    }

    public Optional<String> take(HttpServletRequest request, HttpServletResponse response) {
        return cookie.take(request, response);
    }
}
