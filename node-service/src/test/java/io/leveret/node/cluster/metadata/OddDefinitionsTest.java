package io.leveret.node.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.OddValues;
import io.leveret.node.bridge.federation.FederationPlanner;
import io.leveret.node.bridge.migration.MigrationPlanner;
import io.leveret.node.bridge.plan.Plans;
import io.leveret.node.bridge.shovel.ShovelPlanner;
import io.leveret.node.broker.deadletter.DeadLetterTarget;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.Migration;
import io.leveret.node.broker.definitions.PolicyDiagnostics;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.cluster.metadata.CommandCodec.Proposal;
import io.leveret.node.cluster.placement.DefaultReplicaSelector;
import io.leveret.node.cluster.placement.PlacementPlanner;
import io.leveret.node.cluster.placement.PlannedLoads;
import io.leveret.node.cluster.placement.Reachability;
import io.leveret.node.cluster.placement.RebalancePlanner;
import io.leveret.node.cluster.safety.Connectivity;
import io.leveret.node.cluster.safety.PolicyForecast;
import io.leveret.node.cluster.safety.QueueSafetyClassifier;
import io.leveret.node.cluster.safety.SafetyAnalysis;
import io.leveret.node.runtime.Randomness;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Definitions that no validation has seen, as another release may store them. Two nodes that apply them have the same
 * image, also from a snapshot. Nothing that is derived from them throws, and all of them can be deleted.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OddDefinitionsTest {
    private static final int COMMANDS = 300;
    private static final List<NodeName> NODES = List.of(Scenario.n("a"), Scenario.n("b"), Scenario.n("c"));
    private static final List<VhostName> VHOSTS =
            List.of(new VhostName("/"), new VhostName("/"), new VhostName("a\0 %"));

    private final RebalancePlanner forecast = new RebalancePlanner(() -> Reachability.UNKNOWN);
    private final PolicyMatcherCache policies = new PolicyMatcherCache();
    private Random random;
    private OddValues odd;
    private ClusterImage image = ClusterImage.EMPTY;
    private ClusterImage other = ClusterImage.EMPTY;
    private long index;

    static LongStream seeds() {
        long first = Long.getLong("fuzz.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("fuzz.rounds", 10));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noneStopsANode(long seed) {
        random = new Random(seed);
        odd = new OddValues(random, false);
        VHOSTS.forEach(each -> define(new DefinitionChange.PutVhost(new VhostDefinition(each, "", List.of()))));
        NODES.forEach(each -> apply(up(each)));
        for (int i = 1; i <= COMMANDS; i++) {
            apply(command());
            if (i % 30 == 0) {
                byte[] snapshot = SnapshotCodec.encode(other);
                assertThat(snapshot).as("the images after command %d", i).isEqualTo(SnapshotCodec.encode(image));
                other = SnapshotCodec.decode(snapshot);
                derive();
            }
        }
        VHOSTS.forEach(each -> define(new DefinitionChange.DeleteVhost(each)));
        assertThat(image.definitions().vhosts()).isEmpty();
        assertThat(image.placements()).isEmpty();
        assertThat(image.transientExchanges).isEmpty();
    }

    private void define(DefinitionChange change) {
        apply(new ClusterCommand.Define(change));
    }

    private void apply(ClusterCommand command) {
        index++;
        byte[] entry;
        try {
            // The floor stays, so that the images keep all outcomes.
            entry = CommandCodec.encodeAndVerify(
                    new Proposal(new ProposalId(NODES.get(0), new UUID(0, 0), 1, index, 0), command));
        } catch (CodecException neverProposed) {
            return;
        }
        image = applied(image, entry);
        other = applied(other, entry);
    }

    private ClusterImage applied(ClusterImage before, byte[] entry) {
        Proposal proposal = CommandCodec.decode(entry);
        ClusterImage.Applied applied = before.apply(index, proposal.proposalId(), proposal.command());
        if (applied.error() != null) {
            // The name of its delay queue would be too long, which a declaration checks.
            assertThat(proposal.command())
                    .as("%s", applied.error())
                    .asString()
                    .contains("DeclareExchange", DelayQueue.TYPE);
            assertThat(applied.image().definitions()).isSameAs(before.definitions());
        }
        return applied.image();
    }

    private void derive() {
        Plans plans = Plans.of(
                image, List.of(new ShovelPlanner(null, null), new FederationPlanner(), new MigrationPlanner()));
        assertThat(plans.failures()).map(Plans.Failure::cause).allMatch(Objects::isNull);
        DefinitionsImage definitions = image.definitions();
        SafetyAnalysis safety = new SafetyAnalysis(image);
        QueueSafetyClassifier verdicts = new QueueSafetyClassifier(
                image, Connectivity.FULLY_CONNECTED, image.nodes().keySet(), true);
        for (QueuePlacement each : image.placements().values()) {
            QueueDefinition queue = definitions.queue(each.queue());
            EffectivePolicy policy = policies.forQueue(definitions, queue);
            QueueSettings.of(queue.arguments(), policy.definition());
            DeadLetterTarget.of(queue, policy);
            PlacementPlanner.nextStep(new PlannedLoads(image), each, policy.mirroring());
            verdicts.classify(safety.conditionOf(each), QueueSafetyClassifier.LeaderState.SERVING);
            PolicyForecast.of(safety.conditionOf(each), safety.conditionOf(each), false);
        }
        forecast.preview(image, queue -> 1, true);
        VHOSTS.forEach(vhost ->
                definitions.policies(vhost).values().forEach(each -> PolicyDiagnostics.diagnose(each, definitions)));
    }

    private Randomness chance() {
        return new Randomness() {
            @Override
            public void fill(byte[] bytes) {
                random.nextBytes(bytes);
            }

            @Override
            public long nextLong() {
                return random.nextLong();
            }
        };
    }

    private ClusterCommand up(NodeName node) {
        return new ClusterCommand.NodeUp(node, index + 1, new UUID(0, 0), NodeRole.BROKER, Set.of());
    }

    private ClusterCommand command() {
        VhostName vhost = odd.oneOf(VHOSTS);
        NodeName node = odd.oneOf(NODES);
        return switch (random.nextInt(20)) {
            case 0 -> up(node);
            case 1 -> new ClusterCommand.NodeDown(node, image.node(node).boot());
            case 2, 3, 4, 5 -> {
                DefinitionChange.DeclareQueue declare = new DefinitionChange.DeclareQueue(
                        new QueueDefinition(
                                new QueueName(vhost, odd.name()), random.nextInt(4) > 0, false, false, odd.arguments()),
                        null);
                yield new ClusterCommand.Declare(
                        declare, new DefaultReplicaSelector(chance(), "client-local").choose(image, declare, node));
            }
            default -> new ClusterCommand.Define(change(vhost));
        };
    }

    private DefinitionChange change(VhostName vhost) {
        ExchangeName exchange = new ExchangeName(vhost, odd.name());
        BindingDefinition binding = new BindingDefinition(
                exchange, new Destination(odd.oneOf(List.of(Kind.values())), odd.name()), odd.name(), odd.arguments());
        PolicyDefinition policy = new PolicyDefinition(
                vhost, odd.name(), odd.pattern(), odd.oneOf(List.of(ApplyTo.values())), random.nextInt(), odd.policy());
        String component = odd.component();
        return switch (random.nextInt(16)) {
            case 0, 1, 2 ->
                new DefinitionChange.DeclareExchange(new ExchangeDefinition(
                        exchange,
                        odd.exchangeType(),
                        random.nextBoolean(),
                        random.nextBoolean(),
                        false,
                        odd.arguments()));
            case 3, 4, 5 -> new DefinitionChange.Bind(binding);
            case 6 ->
                random.nextBoolean()
                        ? new DefinitionChange.Unbind(binding)
                        : new DefinitionChange.DeleteExchange(exchange, false);
            case 7 -> new DefinitionChange.DeleteQueue(new QueueName(vhost, odd.name()));
            case 8, 9 -> new DefinitionChange.PutPolicy(policy);
            case 10 -> new DefinitionChange.PutOperatorPolicy(policy);
            case 11 -> new DefinitionChange.PutGlobalParameter(DefinitionsImage.CLUSTER_NAME, odd.value());
            case 12 ->
                new DefinitionChange.SetMigration(new Migration(
                        odd.address(),
                        List.of(odd.address(), odd.oneOf(List.of("amqp://u:p@old_rabbit_2:5672", "amqp://u:p@:0"))),
                        random.nextBoolean(),
                        List.of(odd.pattern()),
                        0,
                        List.of(),
                        null));
            default ->
                new DefinitionChange.PutParameter(
                        new ParameterDefinition(vhost, component, odd.name(), odd.parameter(component), null));
        };
    }
}
