package io.leveret.node.broker.vhost;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.DefinitionsUnavailableException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ExclusiveQueuesTest extends VhostFixture {
    private final ExclusiveQueues noted = new ExclusiveQueues(definitions);

    @Test
    void aConnectionForgetsQueuesThatHaveEndedAndKeepsThoseThatMayStillCome() {
        QueueName alive = new QueueName(ROOT, "alive");
        QueueName unknown = new QueueName(ROOT, "unknown");
        QueueName late = new QueueName(ROOT, "late");
        CompletableFuture<Void> answer = new CompletableFuture<>();
        noted.declaring(ME, alive, vhost.declareQueue(exclusive("alive"), ME));
        noted.declaring(ME, unknown, CompletableFuture.failedFuture(new DefinitionsUnavailableException("silent")));
        noted.declaring(ME, late, answer);

        for (int i = 0; i < 1_000; i++) {
            noted.declaring(ME, new QueueName(ROOT, "ended" + i), CompletableFuture.completedFuture(null));
        }

        assertThat(noted.noted(ME)).isLessThan(20);
        var left = noted.remove(ME).toCompletableFuture();
        assertThat(left).isNotDone();
        now(vhost.declareQueue(exclusive("late"), ME));
        answer.complete(null);
        assertThat(left.join()).containsExactlyInAnyOrder(alive, unknown, late);
    }
}
