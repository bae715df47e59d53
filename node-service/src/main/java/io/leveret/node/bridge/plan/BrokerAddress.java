package io.leveret.node.bridge.plan;

import io.leveret.model.PercentEncoding;
import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.node.amqp.client.ClientSettings;
import io.leveret.node.tls.ClientTls;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The full AMQP URI of a bridge's source or target, with its password, in RabbitMQ's format. A URI without a host, such
 * as {@code amqp:///orders}, refers to a vhost of this cluster. A null vhost means "/".
 */
public record BrokerAddress(
        String uri, boolean isLocal, @Nullable String vhost) {
    private static final Pattern URI_PATTERN = Pattern.compile("(?i:amqps?)://([^/?#]*)(/[^?#]*)?(?:\\?[^#]*)?");
    private static final String GUEST = "guest";
    private static final int DEFAULT_PORT = 5672;
    private static final int DEFAULT_TLS_PORT = 5671;
    private static final int DEFAULT_HEARTBEAT_SECONDS = 10;
    private static final int DEFAULT_CONNECT_TIMEOUT_MILLIS = 10_000;
    private static final int MAX_UNSIGNED_SHORT = 65_535;
    private static final String NUMBER_REGEX = "[0-9]{1,9}";
    private static final String MECHANISM_REGEX = "(?i:" + String.join("|", ClientSettings.MECHANISMS) + ")";
    /** Patterns for the URI options that are ignored if invalid, because release 0.3.0 stored them unvalidated. */
    private static final Map<String, String> LENIENT_OPTIONS = Map.of(
            "channel_max", NUMBER_REGEX,
            "frame_max", NUMBER_REGEX,
            "connection_timeout", NUMBER_REGEX,
            "depth", "[0-9]{1,3}",
            "auth_mechanism", MECHANISM_REGEX + "( " + MECHANISM_REGEX + "){0,9}");

    /** Thrown for an invalid URI. The message omits the URI, which may contain a password. */
    public static final class InvalidAddressException extends Exception {
        InvalidAddressException(String reason) {
            super(reason);
        }
    }

    /** @throws InvalidAddressException if the URI is invalid; callers prefix its message with the setting's name */
    public static BrokerAddress parse(String uri) throws InvalidAddressException {
        Matcher matcher = URI_PATTERN.matcher(uri);
        if (!matcher.matches()) {
            throw new InvalidAddressException("is not an AMQP URI such as amqp://user:password@host:5672/vhost");
        }
        String authority = matcher.group(1);
        String path = matcher.group(2);
        boolean isLocal = authority.isEmpty() || authority.endsWith("@");
        BrokerAddress address =
                new BrokerAddress(uri, isLocal, path == null || (isLocal && path.length() == 1) ? null : vhost(path));
        if (!isLocal) {
            address.settings();
        }
        return address;
    }

    private static String vhost(String path) throws InvalidAddressException {
        if (path.indexOf('/', 1) > 0) {
            throw new InvalidAddressException("has more than one path segment; write %2f for a slash in a vhost");
        }
        String vhost;
        try {
            vhost = HostUri.percentDecode(path.substring(1));
        } catch (IllegalArgumentException e) {
            throw new InvalidAddressException("has invalid percent-encoding; write %25 for a literal %");
        }
        if (!ShortString.fits(vhost)) {
            throw new InvalidAddressException("has a vhost that is longer than " + ShortString.BYTES_MAX + " bytes");
        }
        return vhost;
    }

    /** Returns the connection settings of a remote address. As in RabbitMQ, unknown query parameters are ignored. */
    public ClientSettings settings() throws InvalidAddressException {
        try {
            HostUri hostUri = HostUri.parse(uri);
            Map<String, String> options = new HashMap<>(hostUri.options());
            List<String> mechanisms = mechanisms(options);
            invalidOptions(options).forEach(options::remove);
            boolean isSecure = hostUri.scheme().equals("amqps");
            ClientTls tls = ClientTls.of(options, false);
            return new ClientSettings(
                    hostUri.host(),
                    hostUri.port() > 0 ? hostUri.port() : isSecure ? DEFAULT_TLS_PORT : DEFAULT_PORT,
                    vhostName(),
                    Objects.requireNonNullElse(hostUri.user(), GUEST),
                    Objects.requireNonNullElse(hostUri.password(), GUEST),
                    mechanisms,
                    Math.min(MAX_UNSIGNED_SHORT, intOption(options, "heartbeat", DEFAULT_HEARTBEAT_SECONDS)),
                    intOption(options, "channel_max", 0),
                    intOption(options, "frame_max", 0),
                    Math.max(1, intOption(options, "connection_timeout", DEFAULT_CONNECT_TIMEOUT_MILLIS)),
                    isSecure ? tls : null);
        } catch (URISyntaxException e) {
            throw new InvalidAddressException("is not valid: " + e.getReason());
        } catch (IllegalArgumentException e) {
            throw new InvalidAddressException(String.valueOf(e.getMessage()));
        }
    }

    /** Returns a warning for a bridge's status if any address uses TLS without verifying the certificate. */
    public static Optional<String> unverifiedTlsWarning(Stream<BrokerAddress> addresses) {
        return addresses
                .filter(BrokerAddress::isUnverified)
                .findFirst()
                .map(address -> "the TLS certificate of " + address.redactedUri()
                        + " is not verified. Set verify=verify_peer in the URI, and cacertfile for a private CA");
    }

    private boolean isUnverified() {
        try {
            ClientTls tls = isLocal ? null : settings().tls();
            return tls != null && !tls.isVerifying();
        } catch (InvalidAddressException e) {
            return false; // an invalid address never connects, and is reported separately
        }
    }

    /** Returns the query parameters that are ignored because their values are invalid. */
    public List<String> ignoredOptions() {
        try {
            return isLocal ? List.of() : invalidOptions(HostUri.parse(uri).options());
        } catch (URISyntaxException e) {
            throw new IllegalStateException("the address was not checked: " + e.getReason());
        }
    }

    private static List<String> invalidOptions(Map<String, String> options) {
        return options.entrySet().stream()
                .filter(entry -> !entry.getValue().matches(LENIENT_OPTIONS.getOrDefault(entry.getKey(), "(?s).*")))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private static List<String> mechanisms(Map<String, String> options) {
        List<String> supported = Stream.of(options.getOrDefault("auth_mechanism", "")
                        .toUpperCase(Locale.ROOT)
                        .split(" ", -1))
                .filter(ClientSettings.MECHANISMS::contains)
                .toList();
        return supported.isEmpty() ? List.of("PLAIN", "AMQPLAIN") : supported;
    }

    private static int intOption(Map<String, String> options, String name, int fallback)
            throws InvalidAddressException {
        String text = options.get(name);
        if (text != null && !text.matches(NUMBER_REGEX)) {
            throw new InvalidAddressException("has a " + name + " that is not a number");
        }
        return text == null ? fallback : Integer.parseInt(text);
    }

    /** Returns the address of a vhost in this cluster. */
    public static BrokerAddress local(VhostName vhost) {
        return new BrokerAddress("amqp:///" + PercentEncoding.encode(vhost.value()), true, vhost.value());
    }

    /** Returns the address of the same vhost in this cluster, whichever host the URI names. */
    public BrokerAddress asLocal() {
        return new BrokerAddress(uri, true, "".equals(vhost) ? null : vhost);
    }

    /** Returns this address, with the given vhost as the default if the URI has none. */
    public BrokerAddress withDefaultVhost(VhostName defaultVhost) {
        return vhost == null ? new BrokerAddress(uri, isLocal, defaultVhost.value()) : this;
    }

    public String vhostName() {
        return vhost == null ? "/" : vhost;
    }

    /** Returns the vhost that a local address refers to. */
    public VhostName localVhost() {
        return new VhostName(vhostName());
    }

    /** Returns the URI without user, password and options, as shown in listings and headers. */
    public String redactedUri() {
        String base = uri.replaceFirst("\\?.*", "");
        int at = base.lastIndexOf('@');
        return at < 0 ? base : base.substring(0, base.indexOf("://") + 3) + base.substring(at + 1);
    }

    /** Omits the password, because this string appears in logs. */
    @Override
    public String toString() {
        return redactedUri();
    }
}
