package io.leveret.system.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.CookieManager;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A login to the management UI without JavaScript, which is much cheaper than a browser. Not thread-safe. */
public final class ConsoleSession {
    private static final Pattern EFFECT = Pattern.compile("(?s)<li data-behaviour=[^>]*>(.*?)</li>");
    private static final Pattern FORM = Pattern.compile("(?s)<form[^>]* action=\"([^\"]*)\".*?</form>");
    private static final Pattern HIDDEN_FIELD =
            Pattern.compile("<input type=\"hidden\" name=\"([^\"]+)\" value=\"([^\"]*)\"");
    private static final String TOKEN_FIELD = "_csrf";
    private static final String BOUNDARY = "effects-property-test";

    private final HttpClient http = HttpClient.newBuilder()
            .cookieHandler(new CookieManager())
            .followRedirects(HttpClient.Redirect.NORMAL)
            .build();
    private final String admin;
    private final String token;

    /** @param isRefreshing whether the page reloads itself, because its result is not ready */
    public record Page(URI address, String html, boolean isRefreshing) {
        public List<String> effectLines() {
            return EFFECT.matcher(html)
                    .results()
                    .map(effect ->
                            unescape(effect.group(1).replaceAll("<[^>]*>", "")).strip())
                    .toList();
        }

        /** Returns the hidden fields of the forms that post to the path and contain the text. */
        public Map<String, String> hiddenFields(String action, String text) {
            Map<String, String> fields = new LinkedHashMap<>();
            for (Matcher form = FORM.matcher(html); form.find(); ) {
                if (form.group(1).startsWith(action) && form.group().contains(text)) {
                    HIDDEN_FIELD
                            .matcher(form.group())
                            .results()
                            .forEach(field -> fields.put(field.group(1), unescape(field.group(2))));
                }
            }
            return fields;
        }

        public Optional<String> findButtonValue(String name) {
            return Pattern.compile("<button[^>]* name=\"" + name + "\" value=\"([^\"]*)\"")
                    .matcher(html)
                    .results()
                    .map(button -> button.group(1))
                    .findFirst();
        }

        public static String unescape(String text) {
            return text.replace("&#39;", "'")
                    .replace("&quot;", "\"")
                    .replace("&lt;", "<")
                    .replace("&gt;", ">")
                    .replace("&amp;", "&");
        }
    }

    public ConsoleSession(String admin) throws Exception {
        this.admin = admin;
        Map<String, String> login = get("/login").hiddenFields("/login", TOKEN_FIELD);
        login.putAll(Map.of("username", "guest", "password", "guest"));
        submit("/login", login);
        this.token = get("/policies").hiddenFields("/policies", TOKEN_FIELD).getOrDefault(TOKEN_FIELD, "");
    }

    public Page get(String path) throws Exception {
        return send(HttpRequest.newBuilder(URI.create(admin + path)));
    }

    public Page post(String path, Map<String, String> fields) throws Exception {
        return submit(path, withToken(fields));
    }

    public Page upload(String path, Map<String, String> fields, String file) throws Exception {
        String header = "--" + BOUNDARY + "\r\nContent-Disposition: form-data; name=";
        StringBuilder body = new StringBuilder();
        withToken(fields).forEach((name, value) -> body.append(header + "\"" + name + "\"\r\n\r\n" + value + "\r\n"));
        body.append(header + "\"file\"; filename=\"definitions.json\"\r\n\r\n" + file + "\r\n--" + BOUNDARY + "--\r\n");
        return send(HttpRequest.newBuilder(URI.create(admin + path))
                .header("Content-Type", "multipart/form-data; boundary=" + BOUNDARY)
                .POST(HttpRequest.BodyPublishers.ofString(body.toString())));
    }

    /** Reloads a page until it has its result. */
    public Page awaitResult(Page page) {
        return page.isRefreshing
                ? await("the result on " + page.address)
                        .pollInSameThread()
                        .pollDelay(Duration.ZERO)
                        .pollInterval(Duration.ofMillis(10))
                        .until(() -> send(HttpRequest.newBuilder(page.address)), next -> !next.isRefreshing)
                : page;
    }

    private Map<String, String> withToken(Map<String, String> fields) {
        Map<String, String> all = new LinkedHashMap<>(fields);
        all.put(TOKEN_FIELD, token);
        return all;
    }

    private Page submit(String path, Map<String, String> fields) throws Exception {
        String body = fields.entrySet().stream()
                .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), UTF_8))
                .collect(Collectors.joining("&"));
        return send(HttpRequest.newBuilder(URI.create(admin + path))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    private Page send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s: %s", response.uri(), response.body())
                .isEqualTo(200);
        return new Page(
                response.uri(),
                response.body(),
                response.headers().firstValue("Refresh").isPresent());
    }
}
