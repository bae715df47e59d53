package io.leveret.admin.security;

import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionListener;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Invalidates the oldest session when there are too many. The affected user stays logged in through the
 * {@link LoginCookie}, and loses only preferences such as the selected columns. Tomcat's own limit would reject new
 * logins instead. Thread-safe.
 */
final class SessionLimiter implements HttpSessionListener {
    private final int maxSessions;
    private final Set<HttpSession> sessions = Collections.synchronizedSet(new LinkedHashSet<>());

    SessionLimiter(int maxSessions) {
        this.maxSessions = maxSessions;
    }

    @Override
    public void sessionCreated(HttpSessionEvent event) {
        sessions.add(event.getSession());
        HttpSession oldest = evictOldestIfOverLimit();
        if (oldest != null) {
            try {
                oldest.invalidate();
            } catch (IllegalStateException e) {
                // The session has already been invalidated by a logout or timeout.
            }
        }
    }

    private @Nullable HttpSession evictOldestIfOverLimit() {
        synchronized (sessions) {
            HttpSession oldest =
                    sessions.size() > maxSessions ? sessions.iterator().next() : null;
            sessions.remove(oldest);
            return oldest;
        }
    }

    @Override
    public void sessionDestroyed(HttpSessionEvent event) {
        sessions.remove(event.getSession());
    }
}
