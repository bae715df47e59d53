package io.leveret.admin.security;

import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionListener;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Ends the oldest session when there are too many. Its user stays logged in by the {@link LoginCookie}, and loses only
 * choices such as columns. Tomcat's own limit would refuse new logins instead. Any thread.
 */
final class SessionLimiter implements HttpSessionListener {
    private final int sessionsMax;
    private final Set<HttpSession> sessions = Collections.synchronizedSet(new LinkedHashSet<>());

    SessionLimiter(int sessionsMax) {
        this.sessionsMax = sessionsMax;
    }

    @Override
    public void sessionCreated(HttpSessionEvent event) {
        sessions.add(event.getSession());
        HttpSession oldest = takeSurplus();
        if (oldest != null) {
            try {
                oldest.invalidate();
            } catch (IllegalStateException endedMeanwhile) {
                // Its user has logged out, or its time is over.
            }
        }
    }

    private @Nullable HttpSession takeSurplus() {
        synchronized (sessions) {
            HttpSession oldest =
                    sessions.size() > sessionsMax ? sessions.iterator().next() : null;
            sessions.remove(oldest);
            return oldest;
        }
    }

    @Override
    public void sessionDestroyed(HttpSessionEvent event) {
        sessions.remove(event.getSession());
    }
}
