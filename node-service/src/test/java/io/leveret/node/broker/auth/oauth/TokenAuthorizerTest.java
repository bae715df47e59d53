package io.leveret.node.broker.auth.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.AccessCheck;
import io.leveret.node.broker.auth.Account;
import io.leveret.node.broker.auth.Authorizer;
import io.leveret.node.broker.auth.LoginResult;
import io.leveret.node.broker.auth.Permission;
import io.leveret.node.broker.auth.Scope;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TokenAuthorizerTest extends TokenFixture {
    private static final VhostName SHOP = new VhostName("shop");
    private static final String ALIASES =
            "{scope_aliases, #{<<\"api://admin\">> => [<<\"rabbitmq.tag:administrator\">>, <<\"rabbitmq.read:*/*\">>]}}";

    private Authorizer rights(Object... claims) throws Exception {
        return backend.authorizerFor(accepted(token(claims)));
    }

    private static AccessCheck key(String vhost, String exchange, String key) {
        return AccessCheck.topic(new VhostName(vhost), exchange, Permission.WRITE, key);
    }

    private static AccessCheck exchange(String name) {
        return AccessCheck.resource(AccessCheck.Kind.EXCHANGE, SHOP, name, Permission.WRITE);
    }

    @Test
    void theAccountKeepsOnlyTheScopesThatCountAndTheNotesSayWhy() throws Exception {
        openWithKey("", "");
        Account account =
                accepted(token("scope", "openid rabbitmq.tag:monitoring rabbitmq.write:shop/a* rabbitmq.read:shop"));

        assertThat(account.tags()).containsExactly("monitoring");
        assertThat(account.state()).containsExactly("write:shop/a*");
        assertThat(notes)
                .contains(
                        "used the scope 'rabbitmq.write:shop/a*'",
                        "dropped the scope 'openid': it lacks the prefix 'rabbitmq.'")
                .anyMatch(each -> each.startsWith("dropped the scope 'rabbitmq.read:shop': expected"))
                .anyMatch(each -> each.startsWith("no scope has a third part"));
        Authorizer authorizer = backend.authorizerFor(account);
        assertThat(authorizer.checkLocally(exchange("ab"))).isTrue();
        assertThat(authorizer.checkLocally(key("shop", "ab", "k"))).isFalse();
        assertThat(authorizer.refusalHint(key("/", "ab", "k*"))).isEqualTo("the token has no scope write:%2F/ab/k%2A");
        assertThat(authorizer.refusalHint(exchange("b"))).isEqualTo("the token has no scope write:shop/b");
    }

    @Test
    void scopesComeFromEachClaimThatRabbitMqReads() throws Exception {
        openWithKey("auth_oauth2.additional_scopes_key = roles", "");
        Object keycloak = Map.of("permissions", List.of(7, Map.of("scopes", List.of("rabbitmq.tag:k"))));

        assertThat(accepted(token(
                                "scope",
                                List.of("rabbitmq.tag:s", 7),
                                "roles",
                                "x rabbitmq.tag:r",
                                "authorization",
                                keycloak))
                        .tags())
                .containsExactly("s", "r", "k");
        assertThat(accepted(token("roles", Map.of("rabbitmq", List.of("tag:mine"), "other", "tag:other")))
                        .tags())
                .containsExactly("mine");
        assertThat(accepted(token("scope", 7, "roles", true, "authorization", "x", "groups", "rabbitmq.tag:g"))
                        .tags())
                .isEmpty();
    }

    @Test
    void thePrefixMayBeAnotherOrEmpty() throws Exception {
        String token = token("scope", "tag:bare api://tag:api rabbitmq.tag:usual");

        openWithKey("auth_oauth2.scope_prefix = api://", "");
        assertThat(accepted(token).tags()).containsExactly("api");
        openWithKey("auth_oauth2.scope_prefix = ''", "");
        assertThat(accepted(token).tags()).containsExactly("bare");
        openWithKey("", "{scope_prefix, <<\"\">>}");
        assertThat(accepted(token).tags()).containsExactly("bare");
    }

    @Test
    void aliasesAddScopesButWithAnAdditionalClaimOnlyThatOneCounts() throws Exception {
        openWithKey("", ALIASES);
        Account account = accepted(token("scope", "api://admin rabbitmq.tag:s"));
        assertThat(account.tags()).containsExactly("s", "administrator");
        assertThat(account.state()).containsExactly("read:*/*");

        openWithKey("", ALIASES + ", {extra_scopes_source, <<\"roles\">>}");
        assertThat(accepted(token("scope", "rabbitmq.tag:s", "roles", List.of("api://admin")))
                        .tags())
                .containsExactly("administrator");
        assertThat(notes).anyMatch(each -> each.startsWith("dropped the scope 'rabbitmq.tag:s': with scope_aliases"));
    }

    @Test
    void authorizationDetailsCountForThisTypeAndCluster() throws Exception {
        List<String> locations = List.of(
                "cluster:rabbit*/vhost:shop/exchange:x/routing-key:k",
                "cluster:rabbitmq/queue:q",
                "cluster:rabbitmq/queue:q/exchange:x",
                "cluster:other",
                "vhost:any");
        String token = token(
                "authorization_details",
                List.of(
                        Map.of("type", "mq", "locations", locations, "actions", List.of("write", "monitoring", "x")),
                        Map.of("type", "mq", "locations", "cluster:other", "actions", "administrator"),
                        Map.of("type", "", "locations", "cluster:rabbitmq", "actions", "read")));

        openWithKey("auth_oauth2.resource_server_type = mq", "");
        assertThat(accepted(token).state()).containsExactly("write:shop/x/k", "write:*/q/*");
        assertThat(accepted(token).tags()).containsExactly("monitoring");
        openWithKey("", "");
        assertThat(accepted(token).state()).isEmpty();
    }

    @Test
    void variablesCountOnlyForRoutingKeys() throws Exception {
        openWithKey("", "");
        Authorizer authorizer = rights("scope", "rabbitmq.write:*/x-{vhost}/u-{sub}-*");

        assertThat(authorizer.checkLocally(key("shop", "x-shop", "u-ann-1"))).isTrue();
        assertThat(authorizer.checkLocally(key("bank", "x-shop", "u-ann-1"))).isFalse();
        assertThat(authorizer.checkLocally(key("bank", "x-bank", "u-ann-1"))).isTrue();
        assertThat(authorizer.checkLocally(key("shop", "x-shop", "u-bob-1"))).isFalse();
        assertThat(authorizer.checkLocally(key("shop", "x-{vhost}", "u-{sub}-1")))
                .isFalse();
        assertThat(authorizer.checkLocally(key("*", "x-shop", "u-ann-1"))).isFalse();
        assertThat(authorizer.checkLocally(key("/", "x-/", "u-ann-1"))).isFalse();
        assertThat(authorizer.checkLocally(exchange("x-shop"))).isFalse();
        assertThat(Scope.anyAllows(authorizer.scopesIn(SHOP), exchange("x-shop")))
                .isFalse();
    }

    @Test
    void aClaimStaysText() throws Exception {
        openWithKey("", "");
        String scope = "rabbitmq.write:*/*/{team}";

        assertThat(rights("scope", scope, "team", "*").checkLocally(key("shop", "x", "a")))
                .isFalse();
        for (String each : List.of("*", "{vhost}", "a b", "$1\\é")) {
            assertThat(rights("scope", scope, "team", each).checkLocally(key("shop", "x", each)))
                    .as(each)
                    .isTrue();
        }
        for (Object each : List.of("a/b", "%61", "a+b", 7)) {
            assertThat(accepted(token("scope", scope, "team", each)).state()).containsExactly("write:*/*");
            assertThat(notes).anyMatch(note -> note.contains("allows no routing key"));
        }
        assertThat(accepted(token("scope", "rabbitmq.write:*/*/{sub")).state()).containsExactly("write:*/*");
    }

    @Test
    void theScopesOfAVhostHaveNoOtherVhostAndNoVariable() throws Exception {
        openWithKey("", "");
        Authorizer authorizer =
                rights("scope", "rabbitmq.read:bank/* rabbitmq.read:s*/q rabbitmq.write:*/x*/{vhost}.{sub}");

        assertThat(authorizer.scopesIn(SHOP))
                .map(Scope::toString)
                .containsExactly("read:shop/q", "write:shop/x*", "write:shop/x*/shop.ann");
    }

    @Test
    void aTokenThatOnlyAuthorizesGivesNoTags() throws Exception {
        openWithKey("", "");
        byte[] token =
                token("scope", "rabbitmq.tag:administrator rabbitmq.read:*/*").getBytes(UTF_8);

        Account account = ((LoginResult.Accepted) backend.authorize("ann", token, notes::add)
                        .toCompletableFuture()
                        .get())
                .account();
        assertThat(account.tags()).isEmpty();
        assertThat(account.state()).containsExactly("read:*/*");
    }
}
