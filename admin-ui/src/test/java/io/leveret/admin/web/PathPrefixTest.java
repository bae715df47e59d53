package io.leveret.admin.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The admin behind a proxy that removes /mq from the path. */
class PathPrefixTest extends AdminTest {
    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<String, String> cookies = new LinkedHashMap<>();

    /** The path that reaches the admin. */
    String passedOn(String path) {
        return path.substring("/mq".length());
    }

    @Test
    void noLinkAndNoRedirectLeavesThePrefix() throws Exception {
        assertThat(target(send("/mq/queues", null))).isEqualTo("/mq/login");
        assertThat(target(send("/mq/login", token(page("/mq/login")) + "&username=guest&password=pw")))
                .isEqualTo("/mq/queues");
        for (String each :
                List.of("", "queues", "queue?in=%2F&name=plain", "policies", "topology", "api/index.html", "nowhere")) {
            page("/mq/" + each);
        }

        String token = token(page("/mq/users"));
        assertThat(links(send("/mq/users", token + "&name=mon&do=delete").body()))
                .contains("/mq/users");
        assertThat(target(send("/mq/users", token + "&name=mon&do=delete&confirmed=yes")))
                .isEqualTo("/mq/users");
        assertThat(send("/mq/leveret.css", null).statusCode()).isEqualTo(200);
        assertThat(target(send("/mq/api", null))).isEqualTo("/mq/api/index.html");
    }

    @Test
    void theApiIsTheSameAsAtTheRoot() throws Exception {
        assertThat(send("/mq/api/queues/%2F/", null).body()).contains("\"plain\"");
        assertThat(send("/mq/api/nowhere", null).body()).contains("Object Not Found");
        assertThat(send("/mq/api/queues/%2F/a%0Ab", null).body()).contains("Object Not Found");
    }

    private String page(String path) throws Exception {
        String page = send(path, null).body();
        assertThat(links(page))
                .as(path)
                .isNotEmpty()
                .allMatch(link -> link.startsWith("/mq/") && !link.startsWith("/mq/mq"));
        return page;
    }

    private static List<String> links(String page) {
        return Pattern.compile("(?:href|src|action)=\"(/[^\"]*)")
                .matcher(page)
                .results()
                .map(each -> each.group(1))
                .toList();
    }

    private static String token(String page) {
        String token = Pattern.compile("name=\"_csrf\" value=\"([^\"]+)")
                .matcher(page)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        return "_csrf=" + URLEncoder.encode(token, StandardCharsets.UTF_8);
    }

    static String target(HttpResponse<String> redirect) {
        return redirect.headers().firstValue("Location").orElseThrow();
    }

    /** @param form null for a GET */
    HttpResponse<String> send(String path, String form) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + passedOn(path)))
                .header("X-Forwarded-Prefix", "/mq")
                .header("Cookie", String.join("; ", cookies.values()));
        if (path.startsWith("/mq/api/")) {
            request.header(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString("guest:pw".getBytes(StandardCharsets.UTF_8)));
        } else {
            request.header("Accept", "text/html,*/*");
        }
        if (form != null) {
            request.header("Content-Type", "application/x-www-form-urlencoded")
                    .POST(HttpRequest.BodyPublishers.ofString(form));
        }
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        response.headers().allValues("Set-Cookie").forEach(each -> cookies.put(each.split("=")[0], each.split(";")[0]));
        return response;
    }
}
