package io.leveret.node.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import io.leveret.node.cluster.replication.core.copy.QueueMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What an active leader tells the link of messages that it has lost. */
class ActiveLeaderTest {
    private static final long EPOCH = 2;
    private static final IdRangeSet EARLIER = IdRangeSet.of(new MessageId(1, 1));

    private final SimulatedQueue queue = new SimulatedQueue(new ArrayList<>(), EPOCH);

    private void lead(QueueMode mode, ReplicaSet.Replica... others) {
        List<ReplicaSet.Replica> replicas = Stream.concat(
                        Stream.of(new ReplicaSet.Replica(1, 1, true, 1, true, false)), Stream.of(others))
                .toList();
        queue.lead(
                new ReplicaSet(1, EPOCH, 1, 1, true, EPOCH, replicas, Map.of(1, 1L, 2, 1L), ReplicaSet.Departed.NONE),
                new QueueDefinition(QueueName.of("v", "q"), true, false, false, Map.of()),
                mode,
                () -> true);
    }

    private static ReplicaSet.Replica abandoned(boolean isLive) {
        return new ReplicaSet.Replica(2, 1, isLive, 2, false, true);
    }

    private QueueCopyResponse compare(IdRangeSet held) {
        return queue.ask(
                new QueueCopyRequest.Compare(
                        1, new QueueCopyResponse.LiveIds(MessageId.ZERO, held.last(), held, true, QueueMode.PASSIVE)),
                0);
    }

    @Test
    void aCorruptMessageIsUnknownRatherThanSettled() {
        lead(QueueMode.SERVING);
        queue.publish("last copy");
        MessageId id = queue.bodies().firstKey();
        compare(IdRangeSet.of(id));

        queue.corrupt(id);

        assertThat(queue.ask(new QueueCopyRequest.Pull(1), 0)).isEqualTo(new QueueCopyResponse.SessionEnded());
        QueueCopyResponse.Compared compared = (QueueCopyResponse.Compared) compare(IdRangeSet.of(id));
        assertThat(compared.unknown()).isEqualTo(IdRangeSet.of(id));
        assertThat(compared.settled().isEmpty()).isTrue();
    }

    @Test
    void aComparisonWaitsForAMergeThatIsUnderWay() {
        lead(QueueMode.SERVING, abandoned(true));

        assertThat(compare(EARLIER)).isInstanceOf(QueueCopyResponse.Refused.class);
    }

    @Test
    void aSwitchoverWaitsForAnAbandonedReplicaThatIsDown() {
        lead(QueueMode.PAUSED, abandoned(false));

        assertThat(((QueueCopyResponse.Compared) compare(EARLIER)).unknown()).isEqualTo(EARLIER);
        assertThat(stillIn()).isEqualTo(QueueMode.SERVING);
    }

    @Test
    void aSwitchoverDoesNotWaitForARedundantReplicaThatIsDown() {
        lead(QueueMode.PAUSED, new ReplicaSet.Replica(2, 1, false, 2, false, true, true));
        compare(EARLIER);

        assertThat(stillIn()).isEqualTo(QueueMode.PAUSED);
    }

    @Test
    void aSwitchoverDoesNotWaitWithoutOne() {
        lead(QueueMode.PAUSED);
        compare(EARLIER);

        assertThat(stillIn()).isEqualTo(QueueMode.PAUSED);
    }

    private QueueMode stillIn() {
        return ((QueueCopyResponse.Batch) queue.ask(new QueueCopyRequest.Pull(1), 0))
                .status()
                .quiescentMode();
    }
}
