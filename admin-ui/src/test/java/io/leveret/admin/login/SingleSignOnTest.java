package io.leveret.admin.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeLogins;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.admin.security.EncryptedCookie;
import io.leveret.admin.security.ExternalLogin;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.bean.override.convention.TestBean;

/** An admin that takes only single sign-on and tokens, with a provider that misbehaves on request. */
class SingleSignOnTest extends WithoutBrowserTest {
    private static final String CALLBACK = "/js/oidc-oauth/login-callback.html";
    private static final FakeProvider PROVIDER = new FakeProvider();
    private static final AtomicLong NOW = new AtomicLong(System.currentTimeMillis());

    @TestBean
    Clock clock;

    static Clock clock() {
        return new Clock() {
            @Override
            public Instant instant() {
                return Instant.ofEpochMilli(NOW.get());
            }

            @Override
            public ZoneId getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                return this;
            }
        };
    }

    @DynamicPropertySource
    static void singleSignOn(DynamicPropertyRegistry registry) {
        registry.add("LEVERET_ADMIN_DISABLE_BASIC_AUTH", () -> "true");
        registry.add("LEVERET_ADMIN_OAUTH_ENABLED", () -> "true");
        registry.add("LEVERET_ADMIN_OAUTH_CLIENT_ID", () -> "ui");
        registry.add("LEVERET_ADMIN_OAUTH_CLIENT_SECRET", () -> "sesame");
        registry.add("LEVERET_ADMIN_OAUTH_SCOPES", () -> "profile rabbitmq.read:*/*");
        registry.add("LEVERET_OAUTH2_ISSUER", PROVIDER::url);
        registry.add("LEVERET_OAUTH2_RESOURCE_SERVER_ID", () -> "rabbitmq");
    }

    @BeforeEach
    void tokensLiveForAnHour() {
        passes(Duration.ofMinutes(1));
        PROVIDER.isDown = false;
        PROVIDER.tokenStatus = 200;
        PROVIDER.tokenRequests.clear();
        NODE.on(FakeLogins.BY_TOKEN, request -> {
            String like = FakeLogins.credentials(request).password();
            return like.equals("foreign")
                    ? FakeLogins.REFUSED
                    : FakeNode.json(
                            200, FakeLogins.external("oauth2", like, FakeLogins.ticket(like), NOW.get() + 3_600_000));
        });
    }

    @AfterAll
    static void stop() {
        PROVIDER.stop();
    }

    private static void passes(Duration time) {
        NOW.addAndGet(time.toMillis());
    }

    private static String location(HttpResponse<String> response) {
        return response.headers().firstValue("location").orElse("");
    }

    private Map<String, String> begin() throws Exception {
        return FakeProvider.fields(location(get("/login/sso")));
    }

    private static void issues(String accessToken, String idToken) {
        PROVIDER.tokenResponse = Map.of(
                "token_type",
                "Bearer",
                "access_token",
                accessToken,
                "id_token",
                idToken,
                "refresh_token",
                "r-" + accessToken);
    }

    private HttpResponse<String> finish(Map<String, String> asked, String accessToken) throws Exception {
        issues(accessToken, FakeProvider.signed(PROVIDER.claims(asked.get("nonce")), PROVIDER.key));
        return returns(asked, "code=c");
    }

    private HttpResponse<String> returns(Map<String, String> asked, String query) throws Exception {
        return get(CALLBACK + "?" + query + "&state=" + asked.get("state").replace("=", "%3D"));
    }

    @Test
    void theCodeFlowHasPkceAndLeadsToTheWantedPageWithoutASession() throws Exception {
        get("/queues?name=a");
        Map<String, String> asked = begin();
        HttpResponse<String> in = finish(asked, "mgt");

        assertThat(location(in)).isEqualTo("/queues?name=a");
        assertThat(in.headers().allValues("set-cookie")).noneMatch(each -> each.matches("leveret=\\w.*"));
        assertThat(get("/queues").statusCode()).isEqualTo(200);
        assertThat(get("/users").statusCode()).isEqualTo(403);
        Map<String, String> exchanged = PROVIDER.tokenRequests.get(0);
        byte[] digest = MessageDigest.getInstance("SHA-256")
                .digest(exchanged.get("code_verifier").getBytes(StandardCharsets.US_ASCII));
        assertThat(asked)
                .containsEntry(
                        "code_challenge",
                        Base64.getUrlEncoder().withoutPadding().encodeToString(digest))
                .containsEntry("redirect_uri", uri(CALLBACK).toString())
                .containsEntry("scope", "openid profile rabbitmq.read:*/*")
                .containsEntry("audience", "rabbitmq");
        assertThat(exchanged).containsEntry("client_secret", "sesame");
    }

    @Test
    void aReturnThatThisBrowserHasNotAskedForIsRefused() throws Exception {
        assertThat(page(get(CALLBACK + "?code=c&state=s"))).contains("did not begin in this browser");
        Map<String, String> asked = begin();
        assertThat(page(get(CALLBACK + "?error=call+0800&state=s"))).doesNotContain("0800");
        passes(Duration.ofMinutes(16));
        assertThat(page(finish(asked, "mgt"))).contains("over 15 minutes");
        assertThat(PROVIDER.tokenRequests).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"nonce, invalid_nonce", "aud, aud=", "iss, iss=", "exp, exp=", "key, signature"})
    void aWrongIdTokenIsRefused(String wrong, String reason) throws Exception {
        Map<String, String> asked = begin();
        Map<String, Object> claims = PROVIDER.claims(asked.get("nonce"));
        claims.put(wrong, wrong.equals("exp") ? Instant.now().getEpochSecond() - 300 : "https://other.example");
        issues("mgt", FakeProvider.signed(claims, wrong.equals("key") ? FakeProvider.newKey() : PROVIDER.key));

        assertThat(page(returns(asked, "code=c"))).contains("no valid tokens", reason);
        assertThat(location(get("/queues"))).isEqualTo("/login");
    }

    @Test
    void eachFailureSaysWhatWasWrong() throws Exception {
        assertThat(page(returns(begin(), "error=access_denied&error_description=%3Cb%3E")))
                .contains("refused the login: access_denied (&lt;b&gt;)");
        assertThat(page(finish(begin(), "non"))).contains("none of the tags", "/login/sso?again");
        assertThat(page(finish(begin(), "foreign"))).contains("Add oauth2 to auth_backends");

        PROVIDER.tokenStatus = 401;
        PROVIDER.tokenResponse = Map.of("error", "invalid_client");
        assertThat(page(returns(begin(), "code=c"))).contains("invalid_client");
        PROVIDER.tokenResponse = Map.of("padding", "x".repeat(1 << 20));
        assertThat(page(returns(begin(), "code=c"))).contains("limit of 1 MiB");

        PROVIDER.isDown = true;
        passes(Duration.ofMinutes(1));
        assertThat(page(get("/login/sso"))).contains("The identity provider is unavailable: HTTP 503");
    }

    @Test
    void aProviderThatRefusesTheResourceIsAskedOnceMoreWithout() throws Exception {
        Map<String, String> first = FakeProvider.fields(location(get("/login/sso?again")));
        Map<String, String> second = FakeProvider.fields(location(returns(first, "error=invalid_target")));

        assertThat(first).containsEntry("resource", "rabbitmq");
        assertThat(second).doesNotContainKey("resource").containsEntry("prompt", "login");
        assertThat(page(returns(second, "error=invalid_target"))).contains("invalid_target");
    }

    @Test
    void aTokenIsRenewedShortlyBeforeItExpiresButALoginEndsAfterEightHours() throws Exception {
        finish(begin(), "mgt");
        issues("guest", "unused");
        passes(Duration.ofMinutes(59));
        assertThat(get("/users").statusCode()).isEqualTo(403);

        passes(Duration.ofSeconds(45));
        assertThat(get("/users").statusCode()).isEqualTo(200);
        assertThat(get("/users").statusCode()).isEqualTo(200);
        assertThat(PROVIDER.tokenRequests)
                .hasSize(2)
                .last()
                .satisfies(renewal -> assertThat(renewal).containsEntry("refresh_token", "r-mgt"));

        passes(Duration.ofHours(7).plusMinutes(1));
        assertThat(location(get("/users"))).isEqualTo("/login");
    }

    @Test
    void anOutageOfTheProviderEndsNoLogin() throws Exception {
        finish(begin(), "guest");
        String token = token(get("/vhosts").body());
        PROVIDER.tokenStatus = 503;
        passes(Duration.ofSeconds(3_590));
        assertThat(get("/queues").statusCode()).isEqualTo(200);

        NODE.on(FakeLogins.BY_TICKET, request -> FakeLogins.REFUSED);
        for (HttpResponse<String> response :
                List.of(get("/queues"), post("/vhosts", Map.of("_csrf", token, "name", "late")))) {
            assertThat(response.statusCode()).isEqualTo(503);
            assertThat(response.body()).contains("The identity provider is unavailable");
        }
        assertThat(NODE.changes()).isEmpty();
        assertThat(PROVIDER.tokenRequests).as("the code, and one renewal").hasSize(2);

        PROVIDER.tokenStatus = 200;
        passes(Duration.ofSeconds(5));
        assertThat(get("/queues").statusCode()).isEqualTo(200);
    }

    @Test
    void aRotatedRefreshTokenOutlastsAnOutageOfTheCluster() throws Exception {
        finish(begin(), "mgt");
        issues("guest", "unused");
        NODE.on(FakeLogins.BY_TOKEN, request -> FakeNode.refused(503, "unavailable", "stopping"));
        passes(Duration.ofHours(1));
        assertThat(get("/users").statusCode()).isEqualTo(503);

        tokensLiveForAnHour();
        assertThat(get("/users").statusCode()).isEqualTo(200);
        assertThat(PROVIDER.tokenRequests.get(0)).containsEntry("refresh_token", "r-guest");
    }

    @Test
    void aPasswordLoginFromBeforePasswordsWereDisabledEnds() throws Exception {
        assertThat(location(withCookie(null))).isEqualTo("/login?expired");
        assertThat(withCookie(new ExternalLogin.Sso(null, null, Long.MAX_VALUE)).statusCode())
                .isEqualTo(200);
    }

    private HttpResponse<String> withCookie(ExternalLogin.@Nullable Sso sso) throws Exception {
        ExternalLogin login = new ExternalLogin("guest", FakeLogins.ticket("mgt"), "1", Long.MAX_VALUE, sso);
        MockHttpServletResponse earlier = new MockHttpServletResponse();
        new EncryptedCookie<>("leveret-ticket", ExternalLogin.class, FakeNode.SECRET, clock)
                .write(login, Long.MAX_VALUE, new MockHttpServletRequest(), earlier);
        return send(HttpRequest.newBuilder(uri("/queues"))
                .header("Cookie", "leveret-ticket=" + earlier.getCookies()[0].getValue())
                .build());
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 403})
    void anExpiredLoginGoesThroughTheProviderAgainAndChangesNothing(int refusal) throws Exception {
        finish(begin(), "guest");
        String token = token(get("/vhosts").body());
        PROVIDER.tokenStatus = refusal;
        PROVIDER.tokenResponse = Map.of("error", "invalid_grant");
        NODE.on(FakeLogins.BY_TICKET, request -> FakeLogins.REFUSED);
        passes(Duration.ofHours(1));

        assertThat(location(get("/queues"))).isEqualTo("/login/sso");
        assertThat(page(post("/vhosts", Map.of("_csrf", token, "name", "late"))))
                .contains("has expired");
        assertThat(NODE.changes()).isEmpty();
        assertThat(PROVIDER.tokenRequests).as("the code, and one renewal").hasSize(2);
        PROVIDER.tokenStatus = 200;
        assertThat(location(finish(begin(), "guest"))).isEqualTo("/queues");
    }

    @Test
    void aLogoutAlsoEndsTheSessionAtTheProvider() throws Exception {
        finish(begin(), "mgt");
        HttpResponse<String> out =
                post("/logout", Map.of("_csrf", token(get("/queues").body())));

        assertThat(FakeProvider.fields(out.headers().firstValue("refresh").orElseThrow()))
                .containsEntry("tenant", "a b")
                .containsEntry("post_logout_redirect_uri", uri("/").toString())
                .containsEntry("id_token_hint", (String) PROVIDER.tokenResponse.get("id_token"));
        assertThat(location(get("/queues"))).isEqualTo("/login");

        finish(begin(), "mgt");
        PROVIDER.isDown = true;
        passes(Duration.ofMinutes(1));
        assertThat(page(post("/logout", Map.of("_csrf", token(get("/queues").body())))))
                .contains("your session there has not ended");
        assertThat(location(get("/queues"))).isEqualTo("/login");
    }

    @Test
    void passwordsAreRefusedEverywhere() throws Exception {
        assertThat(get("/login").body()).contains("single sign-on").doesNotContain("type=\"password\"");
        assertThat(page(logIn("guest", "pw"))).contains("Logins with a password are disabled");

        HttpRequest.Builder whoami = HttpRequest.newBuilder(uri("/api/whoami"));
        assertThat(send(whoami.build()).headers().allValues("www-authenticate"))
                .isEqualTo(List.of("Bearer realm=\"RabbitMQ Management\""));
        assertThat(send(whoami.setHeader("Authorization", "Basic Z3Vlc3Q6cHc=").build())
                        .body())
                .isEqualTo("{\"error\":\"not_authorised\",\"reason\":\"HTTP access denied: basic auth disabled\"}");
        assertThat(send(whoami.setHeader("Authorization", "Bearer mgt").build()).statusCode())
                .isEqualTo(200);
        assertThat(send(HttpRequest.newBuilder(uri("/api/auth")).build()).body())
                .contains("\"oauth_enabled\":true", "\"oauth_client_id\":\"ui\"", PROVIDER.url())
                .doesNotContain("sesame");
    }
}
