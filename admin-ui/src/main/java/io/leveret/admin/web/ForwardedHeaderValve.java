package io.leveret.admin.web;

import jakarta.servlet.ServletException;
import java.io.IOException;
import java.util.Collections;
import java.util.regex.Pattern;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

/**
 * Applies the client address and scheme reported by a reverse proxy. Only {@link TrustedProxies} may set the address,
 * because some users may log in only from localhost. Anyone may set the scheme, which only marks the sender's cookies
 * as secure. Tomcat's RemoteIpValve uses one proxy list for both, and a servlet filter would not affect the session
 * cookie. Thread-safe.
 */
final class ForwardedHeaderValve extends ValveBase {
    /** Matches "https" as the first value of X-Forwarded-Proto, which the proxy closest to the browser added. */
    private static final Pattern PROTO = Pattern.compile("(?i)https *(,|$)");

    private static final Pattern FORWARDED = Pattern.compile("(?i)[^,]*\\bproto=\"?https\\b");

    private final TrustedProxies proxies;

    ForwardedHeaderValve(TrustedProxies proxies) {
        super(true);
        this.proxies = proxies;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        if (PROTO.matcher(header(request, "X-Forwarded-Proto")).lookingAt()
                || FORWARDED.matcher(header(request, "Forwarded")).lookingAt()) {
            request.setSecure(true);
        }
        request.setRemoteAddr(proxies.clientAddress(request.getRemoteAddr(), header(request, "X-Forwarded-For")));
        getNext().invoke(request, response);
    }

    private static String header(Request request, String name) {
        return String.join(",", Collections.list(request.getHeaders(name)));
    }
}
