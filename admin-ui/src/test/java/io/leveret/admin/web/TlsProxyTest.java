package io.leveret.admin.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeLogins;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.WithoutBrowserTest;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The admin behind a proxy that ends TLS. The admin of the tests trusts 127.0.0.1. */
class TlsProxyTest extends WithoutBrowserTest {
    private final HttpClient proxy = HttpClient.newHttpClient();
    private final Map<String, String> cookies = new LinkedHashMap<>();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            X-Forwarded-Proto | https                     | /queues?name=a%20b | /queues?name=a%20b | true
            Forwarded         | for=192.0.2.7;proto=https | /queues/%2F/plain  | /queues/%2F/plain  | true
            X-Forwarded-Proto | http                      | //other.example/   | /                  | false
            """)
    void redirectsNameNoHostAndCookiesFollowTheScheme(
            String header, String value, String wanted, String reached, boolean isSecure) throws Exception {
        assertThat(forward(wanted, null, header, value).headers().firstValue("Location"))
                .hasValue("/login");
        String token = token(forward("/login", null, header, value).body());
        String form = "username=guest&password=pw&_csrf=" + URLEncoder.encode(token, StandardCharsets.UTF_8);
        HttpResponse<String> in = forward("/login", form, header, value);

        assertThat(in.headers().firstValue("Location")).hasValue(reached);
        assertThat(in.headers().firstValue("Strict-Transport-Security")).isEmpty();
        assertThat(cookies).containsKeys("leveret", "leveret-login", "leveret-form");
        assertThat(cookies.values()).allMatch(cookie -> cookie.contains("; Secure") == isSecure);
    }

    @Test
    void theNodeLearnsTheClientsAddressForThatRequestOnly() throws Exception {
        List<String> asked = new ArrayList<>();
        NODE.on(FakeLogins.BY_PASSWORD, request -> {
            asked.add(request.body());
            return FakeNode.refused(401, "not_authorised", "Login failed");
        });
        HttpRequest.Builder whoami = HttpRequest.newBuilder(uri("/api/whoami")).header("Authorization", "Basic YTpi");
        send(whoami.copy()
                .header("X-Forwarded-For", "127.0.0.1")
                .header("X-Forwarded-For", "192.0.2.7")
                .build());
        send(whoami.build());

        assertThat(asked)
                .satisfiesExactly(
                        first -> assertThat(first).contains("\"192.0.2.7\""),
                        second -> assertThat(second).contains("\"127.0.0.1\""));
    }

    /** @param form null for a GET */
    private HttpResponse<String> forward(String path, String form, String header, String value) throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri(path)).header(header, value).header("Accept", "text/html");
        cookies.values().forEach(cookie -> request.header("Cookie", cookie.split(";", -1)[0]));
        if (form != null) {
            request.header("Content-Type", "application/x-www-form-urlencoded")
                    .POST(HttpRequest.BodyPublishers.ofString(form));
        }
        HttpResponse<String> answer = proxy.send(request.build(), HttpResponse.BodyHandlers.ofString());
        answer.headers().allValues("Set-Cookie").forEach(each -> cookies.put(each.split("=", -1)[0], each));
        return answer;
    }
}
