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
 * The decoded URI of a remote broker or its HTTP API. Unlike in {@link URI}, the host may contain underscores, as
 * container names often do. An absent port is -1, and an absent user or password is null.
 */
public record HostUri(
        String scheme,
        @Nullable String user,
        @Nullable String password,
        String host,
        int port,
        String rawPath,
        String rawQuery) {
    private static final Pattern HOST_PATTERN = Pattern.compile("[a-zA-Z]++://(?:[^/?#@]*+@)?+([^/?#:]*+)");

    private static final Pattern URI_PATTERN =
            Pattern.compile("([a-zA-Z]++://(?:[^/?#@]*+@)?+)([^/?#]*+)([^?]*+)(.*+)");
    private static final Pattern UNSAFE_CHARACTERS = Pattern.compile("[\\^|{}\\[\\]\\\\\"<>`]");

    /** @throws URISyntaxException for an invalid URI. Log only getReason(), as the message contains the password. */
    public static HostUri parse(String rawUri) throws URISyntaxException {
        String text = escape(rawUri);
        Matcher matcher = HOST_PATTERN.matcher(text);
        boolean hasUnderscore = matcher.lookingAt() && matcher.group(1).contains("_");
        URI uri = new URI(
                hasUnderscore
                        ? text.substring(0, matcher.start(1))
                                + matcher.group(1).replace('_', 'x')
                                + text.substring(matcher.end(1))
                        : text);
        if (uri.getHost() == null || uri.getScheme() == null) {
            throw new URISyntaxException(text, "invalid host name");
        } else if (uri.getPort() == 0 || uri.getPort() > Values.PORT_MAX) {
            throw new URISyntaxException(text, "invalid port (expected 1 to " + Values.PORT_MAX + ")");
        }
        String[] userInfo = uri.getRawUserInfo() == null
                ? new String[0]
                : uri.getRawUserInfo().split(":", 2);
        return new HostUri(
                uri.getScheme().toLowerCase(Locale.ROOT),
                userInfo.length > 0 ? percentDecode(userInfo[0]) : null,
                userInfo.length > 1 ? percentDecode(userInfo[1]) : null,
                hasUnderscore ? matcher.group(1) : uri.getHost(),
                uri.getPort(),
                Objects.requireNonNullElse(uri.getRawPath(), ""),
                Objects.requireNonNullElse(uri.getRawQuery(), ""));
    }

    /**
     * Escapes characters that RabbitMQ accepts literally but {@link URI} rejects. A space is allowed only in the path,
     * because logs and listings mask a password only up to the first space.
     */
    private static String escape(String text) {
        Matcher matcher = URI_PATTERN.matcher(text);
        return matcher.matches()
                ? encodeUnsafe(matcher.group(1))
                        + matcher.group(2)
                        + encodeUnsafe(matcher.group(3).replace(" ", "%20") + matcher.group(4))
                : text;
    }

    private static String encodeUnsafe(String component) {
        return UNSAFE_CHARACTERS.matcher(component).replaceAll(match -> PercentEncoding.encode(match.group()));
    }

    /** Returns the query parameters. If a name repeats, the first value wins, but auth_mechanism values are joined. */
    public Map<String, String> options() {
        Map<String, String> options = new HashMap<>();
        for (String param : rawQuery.split("&")) {
            int separator = param.indexOf('=');
            if (separator > 0) {
                String name = percentDecode(param.substring(0, separator));
                options.merge(
                        name,
                        percentDecode(param.substring(separator + 1)),
                        (first, next) -> name.equals("auth_mechanism") ? first + " " + next : first);
            }
        }
        return options;
    }

    /** @throws IllegalArgumentException if a % is not followed by two hexadecimal digits */
    static String percentDecode(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    /** Omits the password, because this string appears in logs. */
    @Override
    public String toString() {
        return host;
    }
}
