package io.leveret.node.control.effects;

import static io.leveret.node.control.effects.Scenario.VHOST;
import static io.leveret.node.control.effects.Scenario.codes;
import static io.leveret.node.control.effects.Scenario.parse;
import static io.leveret.node.control.effects.Scenario.sentences;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.UserName;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.VhostSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AccessEffectsTest {
    private static final UserName USER = new UserName("app");

    private final Scenario scenario = new Scenario();

    @BeforeEach
    void addUser() {
        scenario.declare("orders", "");
        assertThat(scenario.apply(user("hash", "management"), permission(".*"))).isEmpty();
        scenario.connections = 2L;
    }

    @Test
    void comparesLogins() {
        assertThat(codes(scenario.apply(user("other", "monitoring"))))
                .isEqualTo("password_changed tags_lost tags_gained");
        assertThat(codes(scenario.apply(user("", "monitoring")))).isEqualTo("login_lost");
        assertThat(scenario.apply(user("hash", "monitoring"))).isEmpty();
        scenario.connections = null;
        assertThat(sentences(scenario.apply(new DefinitionChange.DeleteUser(USER))))
                .containsExactly(
                        "User 'app' with an unknown number of connections will be deleted, and can no longer log in");
    }

    @Test
    void judgesPatternsByTheObjectsThatExist() {
        assertThat(codes(scenario.apply(permission("^(amq|orders)")))).isEqualTo("permission_changed");
        assertThat(sentences(scenario.apply(permission("^amq"))))
                .containsExactly("User 'app' with 2 connections can no longer read from 'orders'");
        assertThat(codes(scenario.apply(new DefinitionChange.DeletePermission(USER, VHOST))))
                .isEqualTo("permission_lost");
    }

    @Test
    void stopsCountingTheObjectsThatAUserLoses() {
        for (int i = 0; i < 150; i++) {
            scenario.declare("q" + i, "");
        }

        assertThat(sentences(scenario.apply(permission("^amq"))))
                .containsExactly(
                        "User 'app' with 2 connections can no longer read from 'orders' and at least 100 others");
    }

    @Test
    void removingATopicPermissionWidensAccess() {
        assertThat(codes(scenario.apply(new DefinitionChange.PutTopicPermission(
                        new TopicPermissionDefinition(USER, VHOST, "amq.topic", "^a", ".*")))))
                .isEqualTo("permission_lost");
        assertThat(codes(scenario.apply(new DefinitionChange.DeleteTopicPermission(USER, VHOST, null))))
                .isEqualTo("topics_unrestricted");
    }

    @Test
    void comparesLimitsAndTheDefaultQueueType() {
        assertThat(codes(scenario.apply(new DefinitionChange.SetUserLimit(USER, "max-channels", 5L))))
                .isEqualTo("limit_lowered");
        assertThat(codes(scenario.apply(new DefinitionChange.SetUserLimit(USER, "max-channels", -1L))))
                .isEqualTo("limit_raised");
        assertThat(scenario.apply(new DefinitionChange.SetUserLimit(USER, "max-channels", null)))
                .isEmpty();
        assertThat(codes(scenario.apply(
                        new DefinitionChange.PutParameter(new ParameterDefinition(
                                VHOST, "vhost-limits", "limits", parse("'max-queues':1"), null)),
                        new DefinitionChange.SetVhostSettings(VHOST, new VhostSettings(false, "quorum")))))
                .isEqualTo("limit_lowered default_queue_type_changed");
    }

    @Test
    void aShovelBreaksWithThePermissionsOfItsCreator() {
        Map<String, Object> value =
                parse("'src-uri':'amqp://','src-queue':'orders','dest-uri':'amqp://far','dest-queue':'q'");
        scenario.apply(new DefinitionChange.PutParameter(
                new ParameterDefinition(VHOST, "shovel", "move", value, new Creator(USER))));

        assertThat(codes(scenario.apply(permission("^amq")))).isEqualTo("bridge_broken permission_lost");
    }

    private static DefinitionChange user(String hash, String tag) {
        return new DefinitionChange.PutUser(new UserDefinition(USER, hash, "sha256", List.of(tag)));
    }

    private static DefinitionChange permission(String read) {
        return new DefinitionChange.PutPermission(new PermissionDefinition(USER, VHOST, ".*", ".*", read));
    }
}
