package io.leveret.node.passive;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RunSet;
import io.leveret.node.cluster.replication.core.CopyAnswer;
import io.leveret.node.cluster.replication.core.CopyCall;
import io.leveret.node.cluster.replication.core.QueueMode;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What an active leader tells the link of messages that it has lost. */
class ActiveLeaderTest {
    private static final long EPOCH = 2;
    private static final RunSet EARLIER = RunSet.of(new MessageId(1, 1));

    private final SimulatedQueue queue = new SimulatedQueue(new ArrayList<>(), EPOCH);

    private void lead(QueueMode mode, ReplicaSet.Replica... others) {
        List<ReplicaSet.Replica> replicas = Stream.concat(
                        Stream.of(new ReplicaSet.Replica(1, 1, true, 1, true, false)), Stream.of(others))
                .toList();
        queue.lead(
                new ReplicaSet(1, EPOCH, 1, 1, true, EPOCH, replicas, Map.of(1, 1L, 2, 1L)),
                new QueueDefinition(QueueName.of("v", "q"), true, false, false, Map.of()),
                mode,
                () -> true);
    }

    private static ReplicaSet.Replica abandoned(boolean isLive) {
        return new ReplicaSet.Replica(2, 1, isLive, 2, false, true);
    }

    private CopyAnswer compare(RunSet held) {
        return queue.ask(
                new CopyCall.Compare(
                        1, new CopyAnswer.Held(MessageId.ZERO, held.last(), held, true, QueueMode.PASSIVE)),
                0);
    }

    @Test
    void aCorruptMessageIsUnknownRatherThanSettled() {
        lead(QueueMode.SERVING);
        queue.publish("last copy");
        MessageId id = queue.bodies().firstKey();
        compare(RunSet.of(id));

        queue.corrupt(id);

        assertThat(queue.ask(new CopyCall.Pull(1), 0)).isEqualTo(new CopyAnswer.Ended());
        CopyAnswer.Compared compared = (CopyAnswer.Compared) compare(RunSet.of(id));
        assertThat(compared.unknown()).isEqualTo(RunSet.of(id));
        assertThat(compared.settled().isEmpty()).isTrue();
    }

    @Test
    void aComparisonWaitsForAMergeThatIsUnderWay() {
        lead(QueueMode.SERVING, abandoned(true));

        assertThat(compare(EARLIER)).isInstanceOf(CopyAnswer.Refused.class);
    }

    @Test
    void aSwitchoverWaitsForAnAbandonedReplicaThatIsDown() {
        lead(QueueMode.PAUSED, abandoned(false));

        assertThat(((CopyAnswer.Compared) compare(EARLIER)).unknown()).isEqualTo(EARLIER);
        assertThat(stillIn()).isEqualTo(QueueMode.SERVING);
    }

    @Test
    void aSwitchoverDoesNotWaitWithoutOne() {
        lead(QueueMode.PAUSED);
        compare(EARLIER);

        assertThat(stillIn()).isEqualTo(QueueMode.PAUSED);
    }

    private QueueMode stillIn() {
        return ((CopyAnswer.Batch) queue.ask(new CopyCall.Pull(1), 0)).counts().stillIn();
    }
}
