package io.leveret.node.bridge;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A URI whose host name may have underscores, as the names of containers often do. {@link URI} finds no host, user or
 * port in such a text.
 *
 * @param rest the URI with letters in place of these underscores, for all its parts but the host
 */
public record HostUri(String host, URI rest) {
    private static final Pattern HOST = Pattern.compile("[a-z]++://(?:[^/?#@]*+@)?+([^/?#:]*+)");

    /** @throws URISyntaxException when the text is no URI with a host; only its reason is free of the password */
    public static HostUri parse(String text) throws URISyntaxException {
        Matcher host = HOST.matcher(text);
        boolean hasUnderscore = host.lookingAt() && host.group(1).contains("_");
        URI rest = new URI(
                hasUnderscore
                        ? text.substring(0, host.start(1))
                                + host.group(1).replace('_', 'x')
                                + text.substring(host.end(1))
                        : text);
        if (rest.getHost() == null) {
            throw new URISyntaxException(text, "no valid host name");
        }
        return new HostUri(hasUnderscore ? host.group(1) : rest.getHost(), rest);
    }

    /** Without the password: the text of a record is what logs show. */
    @Override
    public String toString() {
        return host;
    }
}
