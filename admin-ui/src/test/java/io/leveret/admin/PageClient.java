package io.leveret.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The browser of a user who is logged in. It follows no redirects. */
final class PageClient {
    private static final Pattern TOKEN = Pattern.compile("name=\"_csrf\" value=\"([^\"]+)\"");

    private final CookieManager cookies = new CookieManager();
    private final HttpClient http =
            HttpClient.newBuilder().cookieHandler(cookies).build();
    private final int port;
    private final String token;

    private PageClient(int port, String user) throws IOException, InterruptedException {
        this.port = port;
        String login = token(get("/login").body());
        post("/login", "username=" + user + "&password=pw", login);
        // The login has renewed the token.
        token = token(get("/queues").body());
    }

    static PageClient loggedIn(int port, String user) throws IOException, InterruptedException {
        return new PageClient(port, user);
    }

    /** The admin does not know the session of the next request, as if a balancer had chosen another admin. */
    void meetAnotherAdmin() {
        cookies.getCookieStore().getCookies().stream()
                .filter(cookie -> cookie.getName().equals("leveret"))
                .findAny()
                .orElseThrow()
                .setValue("of-another-admin");
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return http.send(HttpRequest.newBuilder(uri(path)).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** @param fields as in a query */
    HttpResponse<String> post(String path, String fields) throws IOException, InterruptedException {
        return post(path, fields, token);
    }

    private HttpResponse<String> post(String path, String fields, String with)
            throws IOException, InterruptedException {
        String body = "_csrf=" + URLEncoder.encode(with, StandardCharsets.UTF_8) + "&" + fields;
        HttpRequest request = HttpRequest.newBuilder(uri(path))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    /** Sends a form with the file a.json. */
    HttpResponse<String> upload(String path, String file) throws IOException, InterruptedException {
        String part = "--part\r\nContent-Disposition: form-data; name=";
        String body = part + "\"_csrf\"\r\n\r\n" + token + "\r\n" + part + "\"file\"; filename=\"a.json\"\r\n\r\n"
                + file + "\r\n--part--\r\n";
        HttpRequest request = HttpRequest.newBuilder(uri(path))
                .header("Content-Type", "multipart/form-data; boundary=part")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private URI uri(String path) {
        return URI.create("http://127.0.0.1:" + port + path);
    }

    private static String token(String page) {
        Matcher token = TOKEN.matcher(page);
        assertThat(token.find()).as(page).isTrue();
        return token.group(1);
    }
}
