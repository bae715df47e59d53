package io.leveret.node.bridge.plan;

import io.leveret.model.PercentEncoding;
import io.leveret.model.Values;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The URI of another broker or its HTTP API, with decoded parts. A host name may have underscores, as the names of
 * containers often do, although {@link URI} finds no host in such a text.
 *
 * @param port -1 when it has none
 * @param password null when it has none, like the user
 */
public record HostUri(
        String scheme,
        @Nullable String user,
        @Nullable String password,
        String host,
        int port,
        String rawPath,
        String rawQuery) {
    private static final Pattern HOST = Pattern.compile("[a-zA-Z]++://(?:[^/?#@]*+@)?+([^/?#:]*+)");

    private static final Pattern PARTS = Pattern.compile("([a-zA-Z]++://(?:[^/?#@]*+@)?+)([^/?#]*+)([^?]*+)(.*+)");
    private static final Pattern UNSAFE = Pattern.compile("[\\^|{}\\[\\]\\\\\"<>`]");

    /** @throws URISyntaxException when the text is no URI with a host; only its reason is free of the password */
    public static HostUri parse(String given) throws URISyntaxException {
        String text = escaped(given);
        Matcher host = HOST.matcher(text);
        boolean hasUnderscore = host.lookingAt() && host.group(1).contains("_");
        URI uri = new URI(
                hasUnderscore
                        ? text.substring(0, host.start(1))
                                + host.group(1).replace('_', 'x')
                                + text.substring(host.end(1))
                        : text);
        if (uri.getHost() == null || uri.getScheme() == null) {
            throw new URISyntaxException(text, "invalid host name");
        } else if (uri.getPort() == 0 || uri.getPort() > Values.PORT_MAX) {
            throw new URISyntaxException(text, "invalid port (expected 1 to " + Values.PORT_MAX + ")");
        }
        String[] login = uri.getRawUserInfo() == null
                ? new String[0]
                : uri.getRawUserInfo().split(":", 2);
        return new HostUri(
                uri.getScheme().toLowerCase(Locale.ROOT),
                login.length > 0 ? decoded(login[0]) : null,
                login.length > 1 ? decoded(login[1]) : null,
                hasUnderscore ? host.group(1) : uri.getHost(),
                uri.getPort(),
                Objects.requireNonNullElse(uri.getRawPath(), ""),
                Objects.requireNonNullElse(uri.getRawQuery(), ""));
    }

    /**
     * RabbitMQ takes characters literally that {@link URI} refuses. A space is allowed only in the path, because a password is
     * hidden in logs and listings only up to the first one.
     */
    private static String escaped(String text) {
        Matcher parts = PARTS.matcher(text);
        return parts.matches()
                ? withoutUnsafe(parts.group(1))
                        + parts.group(2)
                        + withoutUnsafe(parts.group(3).replace(" ", "%20") + parts.group(4))
                : text;
    }

    private static String withoutUnsafe(String part) {
        return UNSAFE.matcher(part).replaceAll(found -> PercentEncoding.encode(found.group()));
    }

    /** The query parameters. The first of a name counts, but all for auth_mechanism are joined with spaces. */
    public Map<String, String> options() {
        Map<String, String> options = new HashMap<>();
        for (String each : rawQuery.split("&")) {
            int equals = each.indexOf('=');
            if (equals > 0) {
                String name = decoded(each.substring(0, equals));
                options.merge(
                        name,
                        decoded(each.substring(equals + 1)),
                        (first, next) -> name.equals("auth_mechanism") ? first + " " + next : first);
            }
        }
        return options;
    }

    /** @throws IllegalArgumentException for a % without two hexadecimal digits */
    static String decoded(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    /** Without the password: the text of a record is what logs show. */
    @Override
    public String toString() {
        return host;
    }
}
