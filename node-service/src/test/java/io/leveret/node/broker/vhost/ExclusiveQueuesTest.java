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
        noted.trackDeclaration(ME, alive, vhost.declareQueue(exclusive("alive"), ME));
        noted.trackDeclaration(
                ME, unknown, CompletableFuture.failedFuture(new DefinitionsUnavailableException("silent")));
        noted.trackDeclaration(ME, late, answer);

        for (int i = 0; i < 1_000; i++) {
            noted.trackDeclaration(ME, new QueueName(ROOT, "ended" + i), CompletableFuture.completedFuture(null));
        }

        assertThat(noted.trackedCount(ME)).isLessThan(20);
        var left = noted.remove(ME).toCompletableFuture();
        assertThat(left).isNotDone();
        now(vhost.declareQueue(exclusive("late"), ME));
        answer.complete(null);
        assertThat(left.join()).containsExactlyInAnyOrder(alive, unknown, late);
    }
}
