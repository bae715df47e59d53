package io.leveret.node.bridge.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.auth.ChainLink;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class ExternalUserCheckTest {
    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text.replace('\'', '"'));
    }

    private static List<String> review(String... chain) {
        return review(Duration.ofSeconds(30), chain);
    }

    private static List<String> review(Duration expiryGrace, String... chain) {
        return ExternalUserCheck.findings(
                        json("{'users':[{'name':'shop'}]}"),
                        json("[{'user':'shop'},{'user':'ann'},{'user':'none'},{'user':'ann'},{}]"),
                        json("[{'name':'a'},{'enabled_plugins':['rabbitmq_shovel','rabbitmq_auth_backend_ldap']}]"),
                        Stream.of(chain).map(ChainLink::parse).toList(),
                        expiryGrace)
                .stream()
                .map(each -> each.kind() + " " + each.name() + ": " + each.result() + ", " + each.note())
                .toList();
    }

    @Test
    void withoutAnExternalBackendAConnectedStrangerCannotMove() {
        assertThat(review("internal"))
                .satisfiesExactly(
                        plugin -> assertThat(plugin)
                                .startsWith("plugins rabbitmq_auth_backend_ldap: different")
                                .contains("auth_ldap.*"),
                        user -> assertThat(user)
                                .startsWith("users ann: not possible, has 2 connections there")
                                .contains("copy auth_backends.*"));
    }

    @Test
    void withOneItsLoginShouldBeTried() {
        assertThat(review("internal", "ldap+internal"))
                .singleElement()
                .asString()
                .startsWith("users ann: different")
                .endsWith("'leveretctl explain_login' that ldap accepts it here");
    }

    @Test
    void closingAConnectionWithAnExpiredTokenIsReportedUnlessItIsTurnedOff() {
        assertThat(review("ldap", "oauth2").get(0))
                .startsWith("plugins rabbitmq_auth_backend_oauth2: different")
                .contains("after 30 s", "LEVERET_AUTH_EXPIRY_GRACE_SECONDS=never");
        assertThat(review((Duration) null, "ldap", "oauth2")).noneMatch(line -> line.startsWith("plugins"));
    }
}
