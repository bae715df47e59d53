package io.leveret.node.broker.auth.httpclient;

import io.leveret.model.Values;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.List;

/** An HTTP or HTTPS URL. The host may contain underscores, as container names often do. Deterministic. */
public final class WebAddress {
    private final URL url;

    private WebAddress(URL url) {
        this.url = url;
    }

    /** @throws IllegalArgumentException if the URL is invalid; the message omits the URL, which may hold a password */
    public static WebAddress parse(String text) {
        try {
            URL url = new URI(text).toURL();
            if (List.of("http", "https").contains(url.getProtocol())
                    && !url.getHost().isEmpty()
                    && url.getPort() <= Values.PORT_MAX
                    && url.getRef() == null) {
                return new WebAddress(url);
            }
        } catch (URISyntaxException | MalformedURLException | IllegalArgumentException e) {
            // Do not chain the exception, because its message contains the URL.
        }
        throw new IllegalArgumentException("invalid URL (expected one such as https://host:8443/path)");
    }

    /** @throws IllegalArgumentException if the URL is invalid or uses plain HTTP */
    public static WebAddress parseHttps(String text) {
        WebAddress address = parse(text);
        if (!address.url.getProtocol().equals("https")) {
            throw new IllegalArgumentException(Values.invalid("URL", address.toString(), "https://"));
        }
        return address;
    }

    /** Returns this URL with the given percent-encoded query appended. */
    WebAddress withQuery(String query) {
        return parse(url + (url.getQuery() == null ? "?" : "&") + query);
    }

    URL url() {
        return url;
    }

    /** Omits the password and the query, so that the result is safe to log. */
    @Override
    public String toString() {
        return url.getProtocol() + "://" + url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort())
                + url.getPath();
    }
}
