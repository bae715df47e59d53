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
 * @param address as host:port
 * @param target the path from {@code /control} on, and the query, both encoded
 * @param body JSON, or empty
 * @param user whose permissions apply; empty for all permissions
 * @param timeout how long to wait for the response
 * @param tls null for plain HTTP; {@link SignedClient} decides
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

    /** A request with all permissions and no headers of its own. */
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

    /** Whether Java's HTTP clients and older nodes would refuse the host name, as they do one with an underscore. */
    boolean needsDnsLookup() {
        return uri().getHost() == null;
    }

    /** The URI to connect to, with the address in place of a host name that would be refused. Blocks while it looks that up. */
    public URI reachableUri() throws UnknownHostException {
        if (!needsDnsLookup()) {
            return uri();
        }
        String host = address.replaceFirst(":[0-9]+$", "");
        String ipAddress = InetAddress.getByName(host).getHostAddress();
        return uri((ipAddress.contains(":") ? "[" + ipAddress + "]" : ipAddress) + address.substring(host.length()));
    }
}
