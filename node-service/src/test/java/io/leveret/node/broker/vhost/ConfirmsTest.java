package io.leveret.node.broker.vhost;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.node.broker.queue.QueueHandle;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfirmsTest extends VhostFixture {
    @Test
    void aMessageHasOneAnswerThatNamesTheRefusingQueues() {
        StoredQueue taking = new StoredQueue(QueueName.of("/", "taking"));
        StoredQueue full = new StoredQueue(QueueName.of("/", "full"));
        full.isRefusing = true;
        Confirms confirms = vhosts.confirms(new ManualExecutor(timers), false);
        List<List<QueueHandle>> answers = new ArrayList<>();

        for (List<QueueHandle> each : List.<List<QueueHandle>>of(List.of(full, taking), List.of(taking), List.of())) {
            confirms.publish(vhost.path(WayIn.MOVE), new Routed(message("", ""), each), false, answers::add);
        }
        confirms.close();

        assertThat(answers).containsExactly(List.of(full), List.of(), List.of());
        assertThat(taking.messages).hasSize(2);
        assertThat(List.of(taking.closedPublishers, full.closedPublishers)).containsOnly(1);
    }
}
