package io.leveret.admin.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.admin.sso.OidcClient;
import io.leveret.admin.sso.PendingLogin;
import io.leveret.admin.sso.SsoSettings;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.web.MockHttpServletRequest;

class OidcClientTest {
    private static final String ADMIN = "https://mq.example:8443";

    private final FakeProvider provider = new FakeProvider();

    @AfterEach
    void stop() {
        provider.stop();
    }

    private OidcClient client(String secret) {
        return new OidcClient(
                new SsoSettings("ui", secret, List.of(), provider.url(), "", "rabbitmq", ""), Clock.systemUTC());
    }

    private static OidcClient.Redirect begin(OidcClient client) {
        return client.startLogin(new MockHttpServletRequest(), ADMIN + "/mq/callback", true, false);
    }

    @ParameterizedTest
    @CsvSource({"/tenant/v2.0, '', false, 2", "/tenant/v2.0, sesame, false, 0", "/realms/main, '', true, 0"})
    void entraIdGetsNoResourceAndTheOriginOfAPublicClient(
            String issuerPath, String secret, boolean hasResource, int origins) throws Exception {
        provider.issuerPath = issuerPath;
        OidcClient client = client(secret);
        OidcClient.Redirect redirect = begin(client);
        Map<String, String> asked = FakeProvider.fields(redirect.url());
        String idToken = FakeProvider.signed(provider.claims(asked.get("nonce")), provider.key);
        provider.tokenResponse = Map.of("token_type", "Bearer", "access_token", "a", "id_token", idToken);

        assertThat(client.finishLogin(redirect.pending(), "c").accessToken()).isEqualTo("a");
        assertThat(client.renew("login", "r", ADMIN)).isPresent();
        assertThat(asked.containsKey("resource")).isEqualTo(hasResource);
        assertThat(provider.origins).hasSize(origins).allMatch(ADMIN::equals);
    }

    @Test
    void onlyTwentyLoginsWaitForASlowProvider() throws Exception {
        OidcClient client = client("");
        provider.responding = new CompletableFuture<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        CompletionService<OidcClient.Redirect> logins = new ExecutorCompletionService<>(threads);
        try {
            for (int i = 0; i < 21; i++) {
                logins.submit(() -> begin(client));
            }
            assertThatThrownBy(() -> logins.take().get()).hasMessageContaining("20 logins are waiting");
            assertThatThrownBy(() -> client.finishLogin(new PendingLogin("s", "n", "v", ADMIN, true, false), "c"))
                    .hasMessageContaining("20 logins are waiting");
        } finally {
            provider.responding.complete(true);
            threads.shutdown();
        }
        for (int i = 0; i < 20; i++) {
            logins.take().get();
        }
        assertThat(begin(client).url()).startsWith(provider.url());
    }
}
