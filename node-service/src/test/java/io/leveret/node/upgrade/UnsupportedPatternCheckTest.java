package io.leveret.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.ExchangeName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.InMemoryDefinitions;
import io.leveret.node.broker.definitions.PolicyMatcher;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** Patterns that were agreed on by a version that did not judge their cost. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
class UnsupportedPatternCheckTest {
    private static final VhostName VHOST = new VhostName("/");
    private static final UserName USER = new UserName("u");
    private static final String ENDLESS = "(?:(?:(?:){30000}){30000}){30000}";

    private final InMemoryDefinitions definitions = new InMemoryDefinitions();

    @Test
    void theyMatchNothingStayAndAreNamed() {
        definitions.agree(new DefinitionChange.PutVhost(new VhostDefinition(VHOST, "", List.of())));
        definitions.agree(new DefinitionChange.PutUser(new UserDefinition(USER, "", "", List.of())));
        definitions.agree(new DefinitionChange.PutPolicy(policy("good", "^q")));
        definitions.agree(new DefinitionChange.PutPermission(new PermissionDefinition(USER, VHOST, ".*", "", ".*")));
        definitions.agree(new DefinitionChange.PutTopicPermission(
                new TopicPermissionDefinition(USER, VHOST, "x", "^{username}", "")));
        assertThat(UnsupportedPatternCheck.findWarnings(definitions.image())).isEmpty();

        definitions.agree(new DefinitionChange.PutPolicy(policy("endless", ENDLESS)));
        definitions.agree(new DefinitionChange.PutOperatorPolicy(policy("limit", ENDLESS)));
        definitions.agree(new DefinitionChange.PutPermission(new PermissionDefinition(USER, VHOST, ".*", ENDLESS, "")));
        definitions.agree(
                new DefinitionChange.PutTopicPermission(new TopicPermissionDefinition(USER, VHOST, "x", "", ENDLESS)));

        assertThat(UnsupportedPatternCheck.findWarnings(definitions.image()))
                .hasSize(4)
                .allMatch(line -> line.contains("regular expression is too large"))
                .anyMatch(line -> line.startsWith("the policy 'endless' of vhost '/' matches nothing"))
                .anyMatch(line -> line.startsWith("the operator policy 'limit' of vhost '/' matches nothing"))
                .anyMatch(line -> line.startsWith("the write permission of user 'u' in vhost '/' matches nothing"))
                .anyMatch(line -> line.startsWith("the read permission of user 'u' for the topics of exchange 'x'"));
        PolicyMatcher matcher = new PolicyMatcher(
                definitions.image().policies(VHOST).values(),
                definitions.image().operatorPolicies(VHOST).values());
        assertThat(matcher.forQueue("q").policy()).isEqualTo("good");
        assertThat(matcher.forQueue("other").policy()).isNull();
        PermissionChecker rights = new PermissionChecker(new Permissions(definitions), new Creator(USER));
        assertThatThrownBy(() -> rights.checkPublish(ExchangeName.of("/", "e")))
                .isInstanceOf(AccessRefusedException.class);
    }

    private static PolicyDefinition policy(String name, String pattern) {
        return new PolicyDefinition(VHOST, name, pattern, ApplyTo.ALL, 0, Map.of("max-length", 1L));
    }
}
