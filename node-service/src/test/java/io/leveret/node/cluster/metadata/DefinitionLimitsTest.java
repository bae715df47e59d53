package io.leveret.node.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.auth.PasswordHash;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Outcome;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DefinitionLimitsTest {
    private static final NodeName SELF = new NodeName("rabbit@a");
    private static final VhostName VHOST = new VhostName("v");
    private static final long HEAP_BYTES = 16 << 20;
    private static final Map<String, Object> LARGE = Map.of("a", "x".repeat(100_000));

    private final DefinitionLimits limits = new DefinitionLimits(SELF, HEAP_BYTES);
    private ClusterImage image = ClusterImage.EMPTY;

    private Outcome submit(DefinitionChange change) {
        return limits.admit(change, image, () -> {
                    ClusterImage.Applied applied = image.apply(image.index() + 1, new ClusterCommand.Define(change));
                    image = applied.image();
                    limits.onMetadataChanged(applied.delta(), image);
                    return CompletableFuture.completedFuture(applied.outcome());
                })
                .toCompletableFuture()
                .join();
    }

    private static DefinitionChange exchange(String name) {
        return new DefinitionChange.DeclareExchange(
                new ExchangeDefinition(new ExchangeName(VHOST, name), "direct", true, false, false, LARGE));
    }

    private static DefinitionChange binding(String key) {
        return new DefinitionChange.Bind(new BindingDefinition(
                new ExchangeName(VHOST, "amq.direct"), new Destination(Kind.EXCHANGE, "e"), key, LARGE));
    }

    private static DefinitionChange policy(String name, Map<String, Object> definition) {
        return new DefinitionChange.PutPolicy(new PolicyDefinition(VHOST, name, "", ApplyTo.ALL, 0, definition));
    }

    @BeforeEach
    void createVhost() {
        submit(new DefinitionChange.PutVhost(new VhostDefinition(VHOST, "", List.of())));
    }

    @Test
    void atTheLimitOnlyNewObjectsAreRefusedUntilOthersAreDeleted() {
        submit(exchange("e"));
        for (int i = 0; i < 100; i++) {
            submit(binding("k" + i));
        }

        assertThat(limits.usedBytes(image)).isBetween(HEAP_BYTES / 2 - 101_000, HEAP_BYTES / 2);
        QueueDefinition queue = new QueueDefinition(new QueueName(VHOST, "q"), true, false, false, LARGE);
        for (DefinitionChange each :
                List.of(binding("new"), exchange("new"), new DefinitionChange.DeclareQueue(queue, null))) {
            assertThat(submit(each).requireRefusal().reason()).contains("rabbit@a", "limit of 8 MiB", "-Xmx");
        }
        assertThat(submit(exchange("e"))).isEqualTo(Outcome.UNCHANGED);
        assertThat(submit(binding("k0"))).isEqualTo(Outcome.UNCHANGED);

        submit(new DefinitionChange.DeleteExchange(new ExchangeName(VHOST, "e"), false));
        assertThat(submit(exchange("new"))).isEqualTo(Outcome.CREATED);
    }

    @Test
    void aSnapshotCountsAsItsChangesDidAndNothingIsLeftAfterADeletion() {
        submit(exchange("e"));
        submit(binding("k"));
        DefinitionLimits restarted = new DefinitionLimits(SELF, HEAP_BYTES);

        restarted.onMetadataChanged(ClusterDelta.RELOAD, image);

        assertThat(restarted.usedBytes(image)).isEqualTo(limits.usedBytes(image));
        submit(new DefinitionChange.DeleteVhost(VHOST));
        assertThat(limits.usedBytes(image)).isZero();
    }

    @Test
    void proposalsCountUntilTheyAreAnswered() {
        CompletableFuture<Outcome> answer = new CompletableFuture<>();
        for (int i = 0; i < 100; i++) {
            limits.admit(exchange("e" + i), image, () -> answer);
        }
        assertThat(submit(exchange("new")).isRefused()).isTrue();

        answer.completeExceptionally(new IllegalStateException("no majority"));

        assertThat(submit(exchange("new"))).isEqualTo(Outcome.CREATED);
    }

    @Test
    void aVhostHasALimitedNumberOfPolicies() {
        for (int i = 0; i < DefinitionLimits.MAX_SETTINGS; i++) {
            submit(policy("p" + i, Map.of()));
        }

        assertThat(submit(policy("new", Map.of())).requireRefusal().reason()).contains("10000 policies");
        assertThat(submit(policy("p0", Map.of("max-length", 1L)))).isEqualTo(Outcome.UPDATED);
    }

    @Test
    void globalParametersAndPermissionsAreLimited() {
        UserName user = new UserName("u");
        submit(new DefinitionChange.PutUser(new UserDefinition(user, "", PasswordHash.SHA_256, List.of())));
        Outcome parameter = Outcome.CREATED;
        Outcome permission = Outcome.CREATED;
        for (int i = 0; i <= DefinitionLimits.MAX_SETTINGS; i++) {
            parameter = submit(new DefinitionChange.PutGlobalParameter("p" + i, "x"));
            permission = submit(new DefinitionChange.PutTopicPermission(
                    new TopicPermissionDefinition(user, VHOST, "e" + i, "", "")));
        }

        assertThat(parameter.requireRefusal().reason()).contains("10000 global parameters");
        assertThat(permission.requireRefusal().reason()).contains("3495 permissions", "-Xmx");
        assertThat(submit(new DefinitionChange.PutGlobalParameter("p0", "y"))).isEqualTo(Outcome.UPDATED);
    }

    @Test
    void equalGlobalParametersCountEach() {
        for (int i = 0; i < 10; i++) {
            assertThat(submit(new DefinitionChange.PutGlobalParameter("p" + i, LARGE)))
                    .isEqualTo(Outcome.CREATED);
        }

        assertThat(submit(new DefinitionChange.PutGlobalParameter("new", LARGE)).isRefused())
                .isTrue();
        assertThat(submit(new DefinitionChange.PutGlobalParameter("p0", LARGE)).isRefused())
                .isFalse();
    }

    @Test
    void definitionsGetOnlyWhatClientsLeave() {
        limits.shareHeapWith(() -> HEAP_BYTES / 2);
        for (int i = 0; i < 100; i++) {
            submit(exchange("e" + i));
        }

        assertThat(limits.usedBytes(image)).isBetween(HEAP_BYTES / 8 - 101_000, HEAP_BYTES / 8);
        assertThat(submit(exchange("new")).requireRefusal().reason())
                .contains("2 MiB, the heap that its clients leave");
    }

    @Test
    void largePoliciesAreLimitedTogether() {
        for (int i = 0; i < 10; i++) {
            assertThat(submit(policy("p" + i, LARGE))).isEqualTo(Outcome.CREATED);
        }

        assertThat(submit(policy("new", LARGE)).requireRefusal().reason()).contains("more than 1 MiB");
        assertThat(submit(policy("p0", LARGE)).isRefused()).isFalse();
        assertThat(submit(policy("p0", Map.of()))).isEqualTo(Outcome.UPDATED);
    }
}
