package io.leveret.node.broker.auth.httpclient;

import io.leveret.model.Values;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.List;

/** An HTTP or HTTPS URL. Its host may have underscores, as the names of containers often do. Pure. */
public final class WebAddress {
    private final URL url;

    private WebAddress(URL url) {
        this.url = url;
    }

    /** @throws IllegalArgumentException without the text, which may hold a password */
    public static WebAddress parse(String text) {
        try {
            URL url = new URI(text).toURL();
            if (List.of("http", "https").contains(url.getProtocol())
                    && !url.getHost().isEmpty()
                    && url.getPort() <= Values.PORT_MAX
                    && url.getRef() == null) {
                return new WebAddress(url);
            }
        } catch (URISyntaxException | MalformedURLException | IllegalArgumentException invalid) {
            // Their messages have the text.
        }
        throw new IllegalArgumentException("invalid URL (expected one such as https://host:8443/path)");
    }

    /** @throws IllegalArgumentException also for plain HTTP */
    public static WebAddress parseHttps(String text) {
        WebAddress address = parse(text);
        if (!address.url.getProtocol().equals("https")) {
            throw new IllegalArgumentException(Values.invalid("URL", address.toString(), "https://"));
        }
        return address;
    }

    /** @param query percent-encoded */
    WebAddress withQuery(String query) {
        return parse(url + (url.getQuery() == null ? "?" : "&") + query);
    }

    URL url() {
        return url;
    }

    /** Without the password and the query, so that a log may have it. */
    @Override
    public String toString() {
        return url.getProtocol() + "://" + url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort())
                + url.getPath();
    }
}
