package io.leveret.node.broker.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.AccessCheck.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScopeTest {
    private static final VhostName ROOT = new VhostName("/");

    @ParameterizedTest
    @CsvSource({
        "*, '', true",
        "*, a/b, true",
        "'', '', true",
        "'', a, false",
        "a, ab, false",
        "a*, a, true",
        "a*, ba, false",
        "a*a, a, false",
        "a*b*c, a-b-c, true",
        "a*b*c, a-c-b, false",
        "a**b, ab, true",
        "a**, a, false",
        "*.log, a.log, true",
        "*.log, a.log.log, false",
        "*.log*, a.log.log, true",
        "a.b, axb, false",
        "%2A, *, true",
        "%2A, a, false",
        "a+b%2Fc, a b/c, true",
        "%C3%A9*, été, true"
    })
    void aPatternMatchesAsInRabbitMq(String pattern, String text, boolean matches) {
        assertThat(Scope.Glob.parse(pattern).matches(text)).isEqualTo(matches);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "read", "read:*", "read:a/b/c/d", "READ:*/*", "tag:a/b", "read:%/*", "read:*/%zz"})
    void otherTextsAreNoScopes(String text) {
        assertThat(Scope.parse(text)).isNull();
    }

    @Test
    void anyScopeOpensItsVhostButOnlyAThirdPartAllowsKeys() {
        Scope scope = Scope.parse("write:%2F/logs*");
        AccessCheck topic = AccessCheck.topic(ROOT, "logs", Permission.WRITE, "eu.a");

        assertThat(scope.allows(AccessCheck.vhost(ROOT, ""))).isTrue();
        assertThat(scope.allows(AccessCheck.vhost(new VhostName("shop"), ""))).isFalse();
        assertThat(scope.allows(AccessCheck.resource(Kind.QUEUE, ROOT, "logs1", Permission.WRITE)))
                .isTrue();
        assertThat(scope.allows(AccessCheck.resource(Kind.QUEUE, ROOT, "logs1", Permission.READ)))
                .isFalse();
        assertThat(scope.allows(topic)).isFalse();
        assertThat(Scope.parse("write:*/logs/eu.*").allows(topic)).isTrue();
        assertThat(Scope.parse("write:*/logs/us.*").allows(topic)).isFalse();
    }

    @Test
    void aLiteralNameSurvivesItsText() {
        Scope scope =
                new Scope(Permission.READ, Scope.Glob.literal("/"), Scope.Glob.literal("a*/ +%é{b}"), Scope.Glob.ANY);

        assertThat(Scope.parse(scope.toString())).isEqualTo(scope);
    }
}
