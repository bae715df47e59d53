package io.leveret.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.auth.RemoteUsageProvider;
import io.leveret.node.broker.auth.Usage;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.InMemoryDefinitions;
import io.leveret.node.runtime.ManualExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AdmissionControllerTest {
    private static final VhostName VHOST = new VhostName("/");
    private static final UserName USER = new UserName("guest");
    private static final int NODES = 3;

    private final InMemoryDefinitions definitions = new InMemoryDefinitions();
    private final ManualExecutor time = new ManualExecutor();
    private final List<AdmissionController> nodes = new ArrayList<>();
    private Random random = new Random(1);

    private void build(ServerLimits limits) {
        definitions.agree(new DefinitionChange.PutVhost(new VhostDefinition(VHOST, "", List.of())));
        definitions.agree(new DefinitionChange.PutUser(new UserDefinition(USER, "", "", List.of())));
        for (int i = 0; i < NODES; i++) {
            int self = i;
            RemoteUsageProvider others = (user, vhost) -> askAllBut(self);
            nodes.add(new AdmissionController(limits, new Permissions(definitions), others, 31 * i));
        }
    }

    /** Queries the usage of all other nodes. Each request and response has a random delay. */
    private CompletableFuture<Usage> askAllBut(int self) {
        List<CompletableFuture<Usage>> answers = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            if (i != self) {
                AdmissionController other = nodes.get(i);
                CompletableFuture<Usage> answer = new CompletableFuture<>();
                answers.add(answer);
                time.schedule(
                        () -> {
                            Usage seen = other.usage(USER, VHOST);
                            time.schedule(() -> answer.complete(seen), random.nextInt(10) * 1_000_000L);
                        },
                        random.nextInt(10) * 1_000_000L);
            }
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(
                        nothing -> answers.stream().map(CompletableFuture::join).reduce(Usage.NONE, Usage::plus));
    }

    private int open() {
        return nodes.stream()
                .mapToInt(each -> each.usage(USER, VHOST).vhostConnections().open())
                .sum();
    }

    private void limitVhost(int max) {
        definitions.agree(new DefinitionChange.PutParameter(
                new ParameterDefinition(VHOST, "vhost-limits", "limits", Map.of("max-connections", max), null)));
    }

    private String decision(AdmissionController.Permit permit) {
        time.advanceUntil(() -> permit.decision().toCompletableFuture().isDone(), 10_000);
        return permit.decision().toCompletableFuture().join();
    }

    @Test
    void concurrentConnectionsNeverExceedALimit() {
        build(ServerLimits.defaults(Long.MAX_VALUE));
        limitVhost(5);
        for (long seed = 1; seed <= 200; seed++) {
            random = new Random(seed);
            List<AdmissionController.Permit> permits = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                permits.add(nodes.get(random.nextInt(NODES)).requestConnection(USER, VHOST, Map.of(), time));
                for (int millis = random.nextInt(6); millis > 0; millis--) {
                    time.advanceMillis(1);
                    assertThat(open()).as("seed %d", seed).isLessThanOrEqualTo(5);
                }
                if (random.nextInt(10) == 0) {
                    permits.get(random.nextInt(permits.size())).release();
                }
            }
            time.advanceMillis(10_000);
            assertThat(open()).as("seed %d", seed).isLessThanOrEqualTo(5);
            permits.forEach(AdmissionController.Permit::release);
            assertThat(nodes)
                    .as("seed %d", seed)
                    .allMatch(each -> each.usage(USER, VHOST).equals(Usage.NONE));
        }
    }

    @Test
    void concurrentConnectionsUpToTheLimitAreAllAccepted() {
        build(ServerLimits.defaults(Long.MAX_VALUE));
        limitVhost(5);
        for (long seed = 1; seed <= 200; seed++) {
            random = new Random(seed);
            List<AdmissionController.Permit> permits = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                permits.add(nodes.get(random.nextInt(NODES)).requestConnection(USER, VHOST, Map.of(), time));
            }
            time.advanceMillis(10_000);
            assertThat(open()).as("seed %d", seed).isEqualTo(5);
            permits.forEach(AdmissionController.Permit::release);
        }
    }

    @Test
    void eachLimitHasItsOwnErrorTextAndIsFreedByARelease() {
        build(ServerLimits.defaults(Long.MAX_VALUE));
        limitVhost(1);
        AdmissionController.Permit first = nodes.get(0).requestConnection(USER, VHOST, Map.of(), time);
        assertThat(decision(first)).isNull();
        assertThat(decision(nodes.get(1).requestConnection(USER, VHOST, Map.of(), time)))
                .isEqualTo("access to vhost '/' refused for user 'guest': connection limit (1) is reached");
        first.release();
        first.release();
        assertThat(decision(nodes.get(1).requestConnection(USER, VHOST, Map.of(), time)))
                .isNull();
        limitVhost(0);
        assertThat(decision(nodes.get(2).requestConnection(USER, VHOST, Map.of(), time)))
                .isEqualTo("access to vhost '/' refused for user 'guest': connection limit (0) is reached");
        limitVhost(-1);
        definitions.agree(new DefinitionChange.SetUserLimit(USER, "max-connections", 1L));
        assertThat(decision(nodes.get(2).requestConnection(USER, VHOST, Map.of(), time)))
                .isEqualTo("connection refused for user 'guest': user connection limit (1) is reached");
        definitions.agree(new DefinitionChange.SetUserLimit(USER, "max-channels", 2L));
        assertThat(decision(nodes.get(0).requestChannel(USER, VHOST, time))).isNull();
        assertThat(decision(nodes.get(1).requestChannel(USER, VHOST, time))).isNull();
        assertThat(decision(nodes.get(2).requestChannel(USER, VHOST, time)))
                .isEqualTo(
                        "number of channels opened for user 'guest' has reached the maximum allowed user limit of (2)");
    }

    @Test
    void limitsOfANodeCountOnlyItsOwnConnections() {
        build(new ServerLimits(1, 1, 1, Long.MAX_VALUE));
        assertThat(decision(nodes.get(0).requestConnection(USER, VHOST, Map.of(), time)))
                .isNull();
        assertThat(decision(nodes.get(1).requestConnection(USER, VHOST, Map.of(), time)))
                .isNull();
        assertThat(decision(nodes.get(0).requestConnection(USER, VHOST, Map.of(), time)))
                .isEqualTo("connection refused: node connection limit (1) is reached");
        assertThat(decision(nodes.get(0).requestChannel(USER, VHOST, time))).isNull();
        assertThat(decision(nodes.get(0).requestChannel(USER, VHOST, time)))
                .isEqualTo("number of channels opened on this node has reached the maximum allowed limit of (1)");
    }

    @Test
    void withoutALimitNoOtherNodeIsAsked() {
        build(ServerLimits.defaults(Long.MAX_VALUE));
        AdmissionController.Permit permit = nodes.get(0).requestConnection(USER, VHOST, Map.of(), time);
        assertThat(permit.decision().toCompletableFuture()).isCompletedWithValue(null);
    }

    @Test
    void clientsGetOnlyWhatDefinitionsLeave() {
        build(ServerLimits.defaults(8 << 20));
        AdmissionController node = nodes.get(0);
        node.limitHeap(() -> 1 << 20);
        Map<String, String> large = Map.of("a", "x".repeat(600 << 10));

        assertThat(decision(node.requestConsumer(USER, VHOST, large, time))).isNull();
        assertThat(decision(node.requestConsumer(USER, VHOST, large, time)))
                .contains("1 MiB, the heap that its definitions leave");
        assertThat(node.heapBytes()).isBetween(600L << 10, 610L << 10);
    }

    @Test
    void connectionsChannelsAndConsumersShareHalfOfTheHeap() {
        build(ServerLimits.defaults(2 << 20));
        AdmissionController node = nodes.get(0);
        AdmissionController.Permit large = node.requestConsumer(USER, VHOST, Map.of("a", "x".repeat(1020 << 10)), time);
        assertThat(decision(large)).isNull();

        assertThat(decision(node.requestConnection(USER, VHOST, Map.of(), time)))
                .contains("limit of 1 MiB");
        assertThat(decision(node.requestChannel(USER, VHOST, time))).contains("limit of 1 MiB");
        large.release();

        assertThat(decision(node.requestConnection(USER, VHOST, Map.of(), time)))
                .isNull();
    }
}
