package io.leveret.admin.web;

import jakarta.servlet.ServletException;
import java.io.IOException;
import java.util.Collections;
import java.util.regex.Pattern;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

/**
 * Gives a request the client's address and scheme, as a reverse proxy reports them. The address decides who is a loopback user,
 * so it counts only from {@link TrustedProxies}. The scheme only makes the sender's own cookies secure, so anybody may name it.
 *
 * <p>Tomcat's valve for this has one list of proxies for both. A servlet filter would not reach the session cookie. Any thread.
 */
final class ForwardedHeaderValve extends ValveBase {
    /** The first entry of either header is from the proxy next to the browser. */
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
