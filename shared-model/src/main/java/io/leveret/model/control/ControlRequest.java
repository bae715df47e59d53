package io.leveret.model.control;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A request to the control API of one node.
 *
 * @param address the node's host:port
 * @param target the URL-encoded path and query, starting with {@code /control}
 * @param body JSON, or empty
 * @param user the user whose permissions apply; empty for full permissions
 * @param timeout how long to wait for the response
 * @param tls null for plain HTTP; set by {@link SignedClient}
 */
public record ControlRequest(
        String address,
        String method,
        String target,
        byte[] body,
        String user,
        Map<String, String> headers,
        Duration timeout,
        @Nullable SSLContext tls) {

    /** Creates a request with full permissions and no extra headers. */
    public static ControlRequest of(String address, String method, String target, byte[] body, Duration timeout) {
        return new ControlRequest(address, method, target, body, "", Map.of(), timeout, null);
    }

    public ControlRequest by(String newUser) {
        return new ControlRequest(address, method, target, body, newUser, headers, timeout, tls);
    }

    public ControlRequest withHeaders(Map<String, String> newHeaders) {
        return new ControlRequest(address, method, target, body, user, newHeaders, timeout, tls);
    }

    ControlRequest withTls(@Nullable SSLContext context) {
        return new ControlRequest(address, method, target, body, user, headers, timeout, context);
    }

    public URI uri() {
        return uri(address);
    }

    private URI uri(String authority) {
        return URI.create((tls == null ? "http://" : "https://") + authority + target);
    }

    /**
     * Returns whether the host name must be replaced by its IP address, because Java's HTTP clients and older nodes
     * reject some names, such as those with an underscore.
     */
    boolean needsDnsLookup() {
        return uri().getHost() == null;
    }

    /** Returns the URI to connect to. Blocks to resolve the host name to an IP address if {@link #needsDnsLookup}. */
    public URI reachableUri() throws UnknownHostException {
        if (!needsDnsLookup()) {
            return uri();
        }
        String host = address.replaceFirst(":[0-9]+$", "");
        String ipAddress = InetAddress.getByName(host).getHostAddress();
        return uri((ipAddress.contains(":") ? "[" + ipAddress + "]" : ipAddress) + address.substring(host.length()));
    }
}
