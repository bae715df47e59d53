package io.leveret.node.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.mqtt.ClientSession;
import io.leveret.node.broker.mqtt.SessionStore;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.server.ControlFixture;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class MqttSessionCopyTest extends TwoClusters {
    private static final String FLAG = Feature.MQTT_SESSIONS.flag();

    private void followWithoutFlag() {
        second.define(FeatureFlags.changeToEnable(Feature.MQTT.flag()));
        first.define(FeatureFlags.changeToEnable(FLAG));
        follow(second, first);
        withSession(first, session -> session.state().update("i", new byte[] {7}));
    }

    @Test
    void passiveClusterGetsStoredSessionsOnlyWithItsFeatureFlag() throws Exception {
        followWithoutFlag();
        caughtUp(second);
        assertThat(length(second, QueueKind.MQTT_SESSIONS_NAME)).isZero();

        second.define(FeatureFlags.changeToEnable(FLAG));
        caughtUp(second);
        promote(second);

        Map<String, byte[]> restored = withSession(
                second,
                session -> CompletableFuture.completedFuture(session.state().takeRestored("")));
        assertThat(restored.get("i")).containsExactly(7);
    }

    @Test
    void passiveClusterWithoutTheFlagFollowsAcksAndSwitchesOver() throws Exception {
        followWithoutFlag();
        Channel active = channel(first);
        active.queueDeclare("q", true, false, false, Map.of());
        publish(active, "q", 0, 3);
        caughtUp(second);
        take(active, "q", 1);
        caughtUp(second);
        assertThat(length(second, "q")).isEqualTo(2);

        switchOver(second, "{" + uris(second) + "}");

        assertThat(takeAll(second, "q")).isEqualTo(numbers(1, 3));
        caughtUp(first);
        assertThat(length(first, QueueKind.MQTT_SESSIONS_NAME)).isZero();
        assertThat(setAside(first)).isEmpty();
    }

    private <T> T withSession(ControlFixture node, Function<ClientSession, CompletionStage<T>> action) {
        SerialExecutor executor = node.loop();
        SessionStore.Request request =
                new SessionStore.Request(new VhostName(vhost), "device", false, null, "guest", 600_000);
        return CompletableFuture.supplyAsync(() -> node.mqttSessions().open(request, executor, cause -> {}), executor)
                .thenComposeAsync(session -> session.opened().thenCompose(ignored -> action.apply(session)), executor)
                .join();
    }
}
