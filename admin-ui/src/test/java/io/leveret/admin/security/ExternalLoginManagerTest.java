package io.leveret.admin.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeLogins;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.PageClient;
import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.model.control.AuthenticatedUser;
import io.leveret.model.control.Credentials;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.catalina.connector.Connector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.web.server.context.WebServerApplicationContext;

/** Users of LDAP and OAuth 2 in the UI and the API. Each is named guest, like the internal administrator. */
class ExternalLoginManagerTest extends WithoutBrowserTest {
    private static final FakeNode.Answer OUTAGE =
            FakeNode.refused(502, "auth_backend_unavailable", "ldap: connection refused");

    private HttpResponse<String> api(String path, String authorization) throws Exception {
        return send(HttpRequest.newBuilder(uri("/api" + path))
                .header("Authorization", authorization)
                .build());
    }

    private static String location(HttpResponse<String> response) {
        return response.headers().firstValue("location").orElse("");
    }

    private static void issues(String backend, String ticket) {
        for (String way : List.of(FakeLogins.BY_PASSWORD, FakeLogins.BY_TOKEN, FakeLogins.BY_TICKET)) {
            NODE.on(way, request -> FakeNode.json(200, FakeLogins.external(backend, "mgt", ticket, null)));
        }
    }

    private static String incompressible(int length) {
        byte[] bytes = new byte[length * 3 / 4];
        new Random(1).nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes);
    }

    @Test
    void aLoginHoldsAtAnotherAdminWithoutBecomingTheInternalUser() throws Exception {
        PageClient user = PageClient.loggedIn(port, "guest", "ldap:mgt");
        user.meetAnotherAdmin();

        assertThat(user.get("/queues").statusCode()).isEqualTo(200);
        assertThat(user.get("/users").statusCode()).isEqualTo(403);
        user.loseCookie("leveret-ticket");
        assertThat(location(user.get("/queues"))).isEqualTo("/login");
    }

    @Test
    void theNodeGetsTheTicketAndPeopleSeeTheName() throws Exception {
        PageClient user = PageClient.loggedIn(port, "guest", "ldap:guest");
        user.post("/vhosts", "name=by-ticket");

        assertThat(NODE.changes()).isNotEmpty().allMatch(each -> each.user().equals(FakeLogins.ticket("guest")));
        assertThat(user.get("/timeline").body()).contains("by-ticket").doesNotContain("ticket-x");
    }

    @Test
    void theResultOfAFormIsShownToItsSenderAndNotToANamesake() throws Exception {
        logIn("guest", "ldap:guest");
        Map<String, String> form = Map.of("_csrf", token(get("/users").body()), "do", "unknown");
        assertThat(page(post("/users", form))).contains("There is no such action");

        post("/users", form);
        logIn("guest", "pw");
        assertThat(get("/users").body()).contains("Users").doesNotContain("There is no such action");
    }

    @Test
    void aNewLoginReplacesOneOfTheOtherKind() throws Exception {
        logIn("guest", "pw");
        logIn("guest", "ldap:mgt");
        assertThat(get("/users").statusCode()).isEqualTo(403);

        NODE.on(FakeLogins.BY_TICKET, request -> FakeLogins.REFUSED);
        assertThat(location(get("/users"))).isEqualTo("/login?ended");
        assertThat(location(get("/users"))).isEqualTo("/login");

        logIn("guest", "ldap:mgt");
        logIn("guest", "pw");
        assertThat(get("/users").statusCode()).isEqualTo(200);
    }

    @Test
    void anApiLoginNamesTheVhostOfThePathButNotOfTheHeader() throws Exception {
        List<String> vhosts = new CopyOnWriteArrayList<>();
        NODE.on(FakeLogins.BY_PASSWORD, request -> {
            vhosts.add(String.valueOf(FakeLogins.credentials(request).vhost()));
            return FakeLogins.REFUSED;
        });
        String basic = "Basic YTpi";

        api("/whoami", basic);
        for (String path : List.of("/api/whoami", "/api/policies/a%2Fb")) {
            send(HttpRequest.newBuilder(uri(path))
                    .header("Authorization", basic)
                    .header("X-Vhost", "shop")
                    .build());
        }

        assertThat(vhosts).containsExactly("null", "null", "a/b");
    }

    @Test
    void otherTagsEndALogin() throws Exception {
        logIn("guest", "ldap:mgt");
        AuthenticatedUser.External same = new AuthenticatedUser.External("ldap", FakeLogins.ticket("mgt"), null);
        NODE.on(
                FakeLogins.BY_TICKET,
                request -> FakeNode.json(200, new AuthenticatedUser("guest", List.of(), List.of("/"), "2", same)));

        assertThat(location(get("/queues"))).isEqualTo("/login?ended");
    }

    @Test
    void anOutageShowsItsReasonAndEndsNoLogin() throws Exception {
        PageClient user = PageClient.loggedIn(port, "guest", "ldap:mgt");
        for (String way : List.of(FakeLogins.BY_PASSWORD, FakeLogins.BY_TOKEN, FakeLogins.BY_TICKET)) {
            NODE.on(way, request -> OUTAGE);
        }

        for (HttpResponse<String> refused : List.of(user.get("/queues"), api("/whoami", "Bearer t"))) {
            assertThat(refused.statusCode()).isEqualTo(503);
            assertThat(refused.body()).contains("ldap: connection refused").doesNotContain("No node");
        }
        assertThat(page(logIn("ann", "pw")))
                .contains("ldap: connection refused")
                .doesNotContain("is wrong");
        issues("ldap", FakeLogins.ticket("mgt"));
        assertThat(user.get("/queues").statusCode()).isEqualTo(200);
    }

    @Test
    void aWrongPasswordCountsOnceAgainstTheLockoutOfADirectory() throws Exception {
        AtomicInteger binds = new AtomicInteger();
        NODE.on(FakeLogins.BY_PASSWORD, request -> {
            binds.incrementAndGet();
            return FakeLogins.REFUSED;
        });

        logIn("ann", "wrong");
        assertThat(binds).hasValue(1);
    }

    @Test
    void aUserWithoutTagsLearnsWhereTheyComeFrom() throws Exception {
        assertThat(page(logIn("guest", "ldap:non"))).contains("none of the tags", "backend ldap");
        assertThat(location(get("/queues"))).isEqualTo("/login");
    }

    @Test
    void aLargeLoginTakesSeveralCookiesAndALogoutRemovesThem() throws Exception {
        issues("ldap", incompressible(9_000));
        PageClient user = PageClient.loggedIn(port, "guest", "any");
        assertThat(user.cookies())
                .filteredOn(each -> each.getName().startsWith("leveret-ticket"))
                .hasSize(3)
                .allMatch(each -> each.isHttpOnly() && each.getValue().length() < 4_000);

        user.post("/logout", "");
        assertThat(user.cookies()).noneMatch(each -> each.getName().matches("leveret(-ticket.*)?"));

        issues("ldap", incompressible(AuthenticatedUser.External.TICKET_MAX));
        assertThat(page(logIn("guest", "any"))).contains("the limit is 10000");
    }

    @ParameterizedTest
    @CsvSource({
        "oauth2,        true,  false, 401",
        "oauth2,        false, false, 200",
        "ldap+internal, true,  true,  200",
        "internal+ldap, true,  false, 200"
    })
    void theConnectionsOfAnInternalNamesakeAreNotOnesOwn(
            String backend, boolean hasNamesake, boolean isInternal, int status) throws Exception {
        issues(backend, FakeLogins.ticket("mgt"));
        if (!hasNamesake) {
            NODE.off("GET /users/guest");
        }

        assertThat(api("/connections/c1", "Bearer t").statusCode()).isEqualTo(status);
        assertThat(api("/whoami", "Bearer t").body())
                .isEqualTo("{\"name\":\"guest\",\"tags\":[\"management\"],\"is_internal_user\":" + isInternal + "}");
    }

    @Test
    void onlyTokensAndCookiesMayBeLong() throws Exception {
        String longest = "t".repeat(Credentials.SECRET_BYTES_MAX);

        HttpResponse<String> refused = api("/whoami", "bearer " + longest);
        assertThat(refused.statusCode()).isEqualTo(401);
        assertThat(refused.headers().firstValue("www-authenticate")).hasValue("Bearer realm=\"RabbitMQ Management\"");
        assertThat(api("/whoami", "Bearer t" + longest).body()).contains("limit of 32768 bytes");
        assertThat(api("/whoami?" + "q".repeat(9_000), "Bearer token:mgt").body())
                .contains("limit of 8192 bytes");
    }

    @Test
    void theHeaderBuffersOfAllConnectionsFitIntoTheHeap(@Autowired WebServerApplicationContext context) {
        Connector connector =
                ((TomcatWebServer) context.getWebServer()).getTomcat().getConnector();

        assertThat(connector.getProperty("maxConnections")).isEqualTo(2_000);
    }

    @Test
    void anOlderNodeThatTakesATokenForAPasswordLetsNobodyIn() throws Exception {
        AuthenticatedUser internal = new AuthenticatedUser("", List.of("administrator"), List.of(), "1", null);
        NODE.on(FakeLogins.BY_TOKEN, request -> FakeNode.json(200, internal));

        assertThat(api("/whoami", "Bearer t").statusCode()).isEqualTo(401);
    }
}
