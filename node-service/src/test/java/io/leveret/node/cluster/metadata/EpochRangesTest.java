package io.leveret.node.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.definitions.ChangeCodec;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.ImageCodec;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EpochRangesTest {
    private static final VhostName VHOST = new VhostName("v");
    private static final QueueName QUEUE = new QueueName(VHOST, "q");
    private static final NodeName NODE = new NodeName("n");

    private ClusterImage image = ClusterImage.EMPTY;

    @BeforeEach
    void declare() {
        apply(new ClusterCommand.NodeUp(NODE, 1, new UUID(1, 1), NodeRole.BROKER, Set.of()));
        apply(new ClusterCommand.Define(new DefinitionChange.PutVhost(new VhostDefinition(VHOST, "", List.of()))));
        declareQueue();
    }

    private void declareQueue() {
        apply(new ClusterCommand.Declare(
                new DefinitionChange.DeclareQueue(new QueueDefinition(QUEUE, true, false, false, Map.of()), null),
                List.of(NODE)));
    }

    private Outcome apply(ClusterCommand command) {
        ClusterImage.Applied applied = image.apply(image.index() + 1, command);
        image = applied.image();
        return applied.outcome();
    }

    private VhostReplicationState follow(long activeBase) {
        VhostReplicationState next = image.definitions()
                .replication(VHOST)
                .with(VhostReplicationState.Role.PASSIVE)
                .withSource(List.of("amqp://a"))
                .withUsers(List.of("u"))
                .with(new VhostReplicationState.Pair("p", 2))
                .with(new VhostReplicationState.Progress(3, activeBase, 5, 6))
                .withEpochBase(EpochRanges.requiredPassiveBase(image, VHOST, activeBase, 5))
                .nextRevision();
        apply(new ClusterCommand.Define(new DefinitionChange.SetReplication(VHOST, next)));
        return next;
    }

    private long epoch() {
        return image.placement(QUEUE).epoch();
    }

    @Test
    void aPassiveQueueIsRaisedAboveTheActiveOneOnlyOnce() {
        assertThat(epoch()).as("without a pair, as in every release").isEqualTo(1);
        follow(0);
        long raised = epoch();
        follow(0);

        assertThat(epoch()).isEqualTo(raised).isGreaterThan(1L << 32);
        assertThat(image.placement(QUEUE).leader()).isEqualTo(NODE);
    }

    @Test
    void aQueueThatIsDeclaredAgainUsesNewMessageIds() {
        VhostReplicationState passive = follow(0);
        apply(new ClusterCommand.Define(new DefinitionChange.SetReplication(
                VHOST, passive.with(VhostReplicationState.Role.ACTIVE).nextRevision())));
        long before = epoch();

        apply(new ClusterCommand.Define(new DefinitionChange.DeleteQueue(QUEUE)));
        declareQueue();

        assertThat(epoch()).isGreaterThan(before);
    }

    @Test
    void aForcedStartSkipsEpochsThoughTheOtherClusterHasALaterGeneration() {
        follow(3L << 48);
        long before = epoch();

        apply(new ClusterCommand.RaiseGeneration(1));

        assertThat(before).isGreaterThan(3L << 48);
        assertThat(epoch()).isGreaterThan(before + 1_000_000);
    }

    @Test
    void aStaleLinkChangesNothingAfterAPromotion() {
        VhostReplicationState passive = follow(0);
        apply(new ClusterCommand.Define(new DefinitionChange.SetReplication(
                VHOST, passive.with(VhostReplicationState.Role.ACTIVE).nextRevision())));

        for (DefinitionChange late : List.of(
                new DefinitionChange.SetReplication(VHOST, passive.nextRevision()),
                new DefinitionChange.Replicated(VHOST, new DefinitionChange.DeleteQueue(QUEUE)))) {
            RecordWriter out = new RecordWriter();
            ChangeCodec.write(out, late);
            assertThat(ChangeCodec.read(new RecordReader(out.toByteArray()))).isEqualTo(late);
            assertThat(apply(new ClusterCommand.Define(late)).isRefused()).isTrue();
        }
    }

    @Test
    void aSnapshotKeepsTheReplicationAndListsItNowhere() {
        VhostReplicationState passive = follow(0);
        RecordWriter out = new RecordWriter();
        ImageCodec.write(out, image.definitions());

        DefinitionsImage read = ImageCodec.read(new RecordReader(out.toByteArray()));

        assertThat(read.replication(VHOST)).isEqualTo(passive);
        assertThat(read.parameters(VHOST)).isEmpty();
    }
}
