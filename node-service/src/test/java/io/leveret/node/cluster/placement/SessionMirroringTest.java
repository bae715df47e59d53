package io.leveret.node.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.view.SafetyReason;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.InternalState;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.safety.Connectivity;
import io.leveret.node.cluster.safety.QueueCondition;
import io.leveret.node.cluster.safety.QueueSafetyClassifier;
import io.leveret.node.cluster.safety.QueueSafetyClassifier.LeaderState;
import io.leveret.node.cluster.safety.SafetyAnalysis;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The default mirrors of MQTT sessions, as the metadata rules and the planner see them. */
class SessionMirroringTest {
    private static final String SESSION = "mqtt-subscription-aqos1";

    private Scene scene = new Scene("ABC");

    private void define(DefinitionChange change) {
        scene.apply(new ClusterCommand.Define(change));
    }

    private void enableFlag() {
        define(FeatureFlags.changeToEnable(Feature.MQTT_SESSIONS.flag()));
    }

    private void announce(String node, @Nullable Boolean setting) {
        define(new DefinitionChange.SetRelease(
                node, new InternalState.Release("1", scene.boot(node), List.of(), null, setting)));
    }

    private void synchronise() {
        scene.settle(SESSION);
        scene.queue(SESSION).mirrors().forEach(node -> scene.join(SESSION, node.value()));
    }

    @Test
    void flagMirrorsExistingSessionsAndReportsThemAsAffected() {
        scene.declare(SESSION, "A");
        scene.declare("other", "A");
        assertThat(scene.next(SESSION)).isNull();
        DefinitionsImage before = scene.image.definitions();

        enableFlag();

        assertThat(scene.delta.definitions().policies()).containsExactly(Scene.V);
        assertThat(PolicyMatcher.affectedQueues(before, scene.image.definitions(), Scene.V))
                .extracting(QueueDefinition::name)
                .containsExactly(Scene.q(SESSION));
        assertThat(scene.settle(SESSION)).isEqualTo("+B +C");
        assertThat(scene.mirroring(SESSION).isSyncAutomatic()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "mqtt-subscription-aqos0, true, true",
        "mqtt-shared-group/jobs.*, true, true",
        "mqtt-subscription-aqos1, false, false",
        "mqtt-subscription-a, true, false",
        "mqtt-will-a, true, false"
    })
    void coversOnlyDurableSessionsAndSharedSubscriptions(String name, boolean isDurable, boolean isMirrored) {
        enableFlag();
        QueueDefinition queue = new QueueDefinition(new QueueName(Scene.V, name), isDurable, false, false, Map.of());
        scene.apply(new ClusterCommand.Declare(new DefinitionChange.DeclareQueue(queue, null), Scene.nodes("A")));

        assertThat(scene.mirroring(name) != null).isEqualTo(isMirrored);
    }

    @ParameterizedTest
    @CsvSource({
        "A, '', 1, ONE_NODE",
        "AB, '', 2, NO_SPARE_NODE",
        "AB, W, 2, MIRRORED",
        "ABC, '', 3, MIRRORED",
        "ABCDE, '', 3, MIRRORED"
    })
    void smallClusterIsNotShortOfMirrors(String brokers, String witness, int replicas, SafetyReason reason) {
        scene = new Scene(brokers);
        Scene.nodes(witness).forEach(node -> scene.up(node.value(), true));
        enableFlag();
        scene.declare(SESSION, "A");

        synchronise();

        assertThat(scene.queue(SESSION).inSync()).hasSize(replicas);
        QueueCondition queue = new SafetyAnalysis(scene.image).conditionOf(scene.queue(SESSION));
        assertThat(queue.isUnprotected()).isFalse();
        QueueSafetyClassifier classifier = new QueueSafetyClassifier(
                scene.image, Connectivity.FULLY_CONNECTED, Scene.nodes(brokers + witness), true);
        assertThat(classifier.classify(queue, LeaderState.SERVING).reason()).isEqualTo(reason.word());
    }

    @Test
    void spreadsOverZones() {
        scene = new Scene("ABCDE");
        scene.zones("ABC", "D", "E");
        enableFlag();
        scene.declare(SESSION, "A");

        assertThat(scene.settle(SESSION)).isEqualTo("+D +E");
    }

    @Test
    void onlyHaModeReplacesTheDefault() {
        enableFlag();
        scene.declare(SESSION, "ABC");
        Object standard = scene.mirroring(SESSION);

        scene.policy(Map.of("max-length", 5L, "inherit", true, "ha-sync-mode", "manual"));
        assertThat(scene.mirroring(SESSION)).isEqualTo(standard);

        define(new DefinitionChange.PutOperatorPolicy(new PolicyDefinition(
                Scene.V, "one", "^mqtt-", ApplyTo.QUEUES, 0, Map.of("ha-mode", "exactly", "ha-params", 1L))));
        assertThat(scene.settle(SESSION)).isEqualTo("-C -B");
    }

    @Test
    void promotesOnlyAMirrorWithAllMessages() {
        enableFlag();
        scene.declare(SESSION, "A");
        scene.settle(SESSION);

        scene.down("A");
        assertThat(scene.queue(SESSION).leader()).isNull();

        scene.up("A");
        scene.open(SESSION);
        scene.merged(SESSION, "C");
        scene.join(SESSION, "C");
        scene.down("A");
        assertThat(scene.queue(SESSION).leader()).isEqualTo(Scene.n("C"));
    }

    @ParameterizedTest
    @CsvSource({",,,true", "false,,,false", "false,false,false,false", "false,true,false,true", "true,,,true"})
    void isOffOnlyIfAllNodesWithMqttSaySo(Boolean a, Boolean b, Boolean c, boolean isMirrored) {
        scene.declare(SESSION, "A");
        announce("A", a);
        announce("B", b);
        announce("C", c);

        enableFlag();

        assertThat(scene.mirroring(SESSION) != null).isEqualTo(isMirrored);
    }

    @Test
    void lastNodeTurnsItOffAndARestartChangesNothing() {
        enableFlag();
        scene.declare(SESSION, "ABC");
        announce("A", true);
        announce("B", false);
        scene.down("A");
        scene.up("A");
        assertThat(scene.mirroring(SESSION)).isNotNull();

        announce("A", false);
        assertThat(scene.delta.definitions().policies()).containsExactly(Scene.V);
        assertThat(scene.mirroring(SESSION)).isNull();

        scene.up("A");
        scene.up("B");
        assertThat(scene.mirroring(SESSION)).isNull();
    }

    /** A node announces its release before it proposes any flag, and the flag needs all announcements. */
    @Test
    void upgradeWithTheSettingOffNeverMirrors() {
        scene.declare(SESSION, "A");
        for (String node : List.of("A", "B", "C", "C")) {
            FeatureFlags.Announcement own = new FeatureFlags.Announcement("1", null, node.equals("C") ? false : null);
            for (DefinitionChange change :
                    new FeatureFlags(scene.image).changesToPropose(Scene.n(node), scene.boot(node), own)) {
                define(change);
                assertThat(scene.mirroring(SESSION)).isNull();
            }
        }

        assertThat(scene.image.isEnabled(Feature.MQTT_SESSIONS)).isTrue();
    }
}
