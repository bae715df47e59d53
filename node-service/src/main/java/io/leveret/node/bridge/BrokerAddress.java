package io.leveret.node.bridge;

import io.leveret.model.PercentEncoding;
import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An AMQP URI of one end of a bridge. Without a host, such as {@code amqp:///orders}, it means a vhost of this cluster.
 *
 * @param uri the whole text, with the password
 * @param vhost null when the URI names none: that is "/"
 * @param options the query, such as {@code verify=verify_peer}
 */
public record BrokerAddress(
        String uri, boolean isLocal, @Nullable String vhost, Map<String, String> options) {
    private static final Pattern PARTS = Pattern.compile("(amqps?)://([^/?#]*)(/[^?#]*)?(?:\\?([^#]*))?");

    /** Does not have the text of the URI, because that may have a password. */
    public static final class InvalidAddressException extends Exception {
        InvalidAddressException(String reason) {
            super(reason);
        }
    }

    /** @throws InvalidAddressException if the text is no AMQP URI; its message begins with a verb */
    public static BrokerAddress parse(String uri) throws InvalidAddressException {
        Matcher parts = PARTS.matcher(uri);
        if (!parts.matches()) {
            throw new InvalidAddressException("is not an AMQP URI such as amqp://user:password@host:5672/vhost");
        }
        String authority = parts.group(2);
        String path = parts.group(3);
        boolean isLocal = authority.isEmpty() || authority.endsWith("@");
        String vhost = path == null || (isLocal && path.length() == 1) ? null : decoded(path.substring(1));
        if (vhost != null && !ShortString.fits(vhost)) {
            throw new InvalidAddressException("has a vhost that is longer than " + ShortString.BYTES_MAX + " bytes");
        }
        if (vhost != null && vhost.contains("/") && path.indexOf('/', 1) > 0) {
            throw new InvalidAddressException(
                    "has more than one part after the host; write %2f for a slash in a vhost");
        }
        if (!isLocal) {
            check(uri);
        }
        Map<String, String> options = options(parts.group(4));
        check(options);
        return new BrokerAddress(uri, isLocal, vhost, options);
    }

    /** With a wrong word for {@code verify} the certificate of the other broker would not be checked. */
    private static void check(Map<String, String> options) throws InvalidAddressException {
        String verify = options.getOrDefault("verify", "verify_none");
        if (!verify.equals("verify_none") && !verify.equals("verify_peer")) {
            throw new InvalidAddressException("has an unknown value for verify; use verify_peer or verify_none");
        }
        if (!options.getOrDefault("heartbeat", "0").matches("[0-9]{1,5}")) {
            throw new InvalidAddressException("has a heartbeat that is not a number of seconds");
        }
    }

    private static void check(String uri) throws InvalidAddressException {
        try {
            HostUri.parse(uri);
        } catch (URISyntaxException e) {
            throw new InvalidAddressException("is not valid: " + e.getReason());
        }
    }

    private static Map<String, String> options(@Nullable String query) throws InvalidAddressException {
        Map<String, String> options = new LinkedHashMap<>();
        if (query != null) {
            for (String each : query.split("&")) {
                int equals = each.indexOf('=');
                if (equals > 0) {
                    options.put(decoded(each.substring(0, equals)), decoded(each.substring(equals + 1)));
                }
            }
        }
        return Map.copyOf(options);
    }

    private static String decoded(String text) throws InvalidAddressException {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new InvalidAddressException("has a % without two hexadecimal digits; write %25 for the sign itself");
        }
    }

    /** The address of a vhost of this cluster. */
    public static BrokerAddress local(VhostName vhost) {
        String encoded = PercentEncoding.encode(vhost.value());
        return new BrokerAddress("amqp:///" + encoded, true, vhost.value(), Map.of());
    }

    /** The name of the vhost. */
    public String vhostName() {
        return vhost == null ? "/" : vhost;
    }

    /** The vhost of this cluster that a local address means. */
    public VhostName localVhost() {
        return new VhostName(vhostName());
    }

    /** The URI without user, password and options, as lists and headers show it. */
    public String shown() {
        String plain = uri.replaceFirst("\\?.*", "");
        int at = plain.lastIndexOf('@');
        return at < 0 ? plain : plain.substring(0, plain.indexOf("://") + 3) + plain.substring(at + 1);
    }

    /** Without the password: the text of a record is what logs show. */
    @Override
    public String toString() {
        return shown();
    }
}
