package io.leveret.node.cluster.replication.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.QueueOwner;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The log of node a. All queues are on node b. */
class DeletionLogTest {
    private static final VhostName VHOST = new VhostName("v");
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");

    private final List<String> lines = new ArrayList<>();
    private DeletionLog log = new DeletionLog(A, 1, lines::add);
    private ClusterImage image = ClusterImage.EMPTY;

    private void apply(ClusterCommand command) {
        ClusterImage.Applied applied = image.apply(image.index() + 1, command);
        assertThat(applied.outcome().isRefused()).isFalse();
        image = applied.image();
        log.onMetadataChanged(applied.delta(), image);
    }

    private void up(NodeName node, long boot) {
        apply(new ClusterCommand.NodeUp(node, boot, new UUID(0, node.hashCode()), NodeRole.BROKER, Set.of()));
    }

    private QueuePlacement declare(String name, boolean isExclusive) {
        QueueDefinition queue = new QueueDefinition(new QueueName(VHOST, name), false, isExclusive, false, Map.of());
        apply(new ClusterCommand.Declare(
                new DefinitionChange.DeclareQueue(queue, isExclusive ? new QueueOwner(B, 1, 1) : null), List.of(B)));
        return image.placement(queue.name());
    }

    private void bindToAutoDeleteExchange(String queue) {
        ExchangeName exchange = new ExchangeName(VHOST, "x");
        apply(new ClusterCommand.Define(new DefinitionChange.DeclareExchange(
                new ExchangeDefinition(exchange, "fanout", true, true, false, Map.of()))));
        apply(new ClusterCommand.Define(new DefinitionChange.Bind(new BindingDefinition(
                exchange, new BindingDefinition.Destination(BindingDefinition.Kind.QUEUE, queue), "", Map.of()))));
    }

    private void expire(QueuePlacement queue) {
        apply(new ClusterCommand.Expire(List.of(new ClusterCommand.Expire.Step(queue.incarnation(), queue.epoch()))));
    }

    @BeforeEach
    void start() {
        apply(new ClusterCommand.Define(new DefinitionChange.PutVhost(new VhostDefinition(VHOST, "", List.of()))));
        up(A, 1);
        up(B, 1);
    }

    @Test
    void namesWhatAFailureDeleted() {
        declare("exclusive", true);
        declare("jobs", false);
        bindToAutoDeleteExchange("jobs");
        apply(new ClusterCommand.NodeDown(B, 1));
        assertThat(lines)
                .containsExactly(
                        "node b is down, which deleted 2 queues: 'jobs' in vhost 'v' (non-durable),"
                                + " 'exclusive' in vhost 'v' (exclusive); and 1 exchange: 'x' in vhost 'v' (durable, auto-delete)");
    }

    @Test
    void theLineIsBounded() {
        for (int i = 0; i < DeletionLog.MAX_NAMES + 30; i++) {
            declare("q" + i, true);
        }
        up(B, 2);
        assertThat(lines)
                .singleElement()
                .asString()
                .startsWith("node b has restarted, which deleted 50 queues")
                .endsWith("(exclusive), and 30 more");
    }

    @Test
    void namesALaterDeletionOnlyIfAFailureCausedIt() {
        expire(declare("ordinary", false));
        QueuePlacement orphaned = declare("orphaned", false);
        bindToAutoDeleteExchange("orphaned");
        log.expect(orphaned.incarnation(), DeletionLog.Cause.CONSUMERS_LOST);
        expire(orphaned);
        assertThat(lines).singleElement().asString().contains("none has returned", "'orphaned'", "1 exchange: 'x'");
    }

    @Test
    void aReplayLogsNothing() {
        log = new DeletionLog(A, 2, lines::add);
        declare("jobs", false);
        apply(new ClusterCommand.NodeDown(B, 1));
        assertThat(lines).isEmpty();
    }
}
