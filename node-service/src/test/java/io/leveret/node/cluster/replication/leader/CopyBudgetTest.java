package io.leveret.node.cluster.replication.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import io.leveret.node.cluster.replication.core.copy.QueueMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A passive cluster's poll has one byte budget for all queues of a node, which run on different event loops. */
class CopyBudgetTest {
    private static final long SESSION = 1;
    private static final long BUDGET_BYTES = 1 << 20;

    @Test
    void concurrentPullsSpendTheBudgetOnce() throws Exception {
        List<DriverFixture> leaders = List.of(leaderWithBacklog(), leaderWithBacklog());
        AtomicLong budget = new AtomicLong(BUDGET_BYTES);
        pull(leaders.get(0), budget);
        long remainingAfterOnePull = budget.get();
        assertThat(remainingAfterOnePull).as("one queue exhausts the budget").isNotPositive();

        CyclicBarrier start = new CyclicBarrier(leaders.size());
        List<Callable<Void>> pulls = new ArrayList<>();
        for (DriverFixture leader : leaders) {
            pulls.add(() -> {
                start.await();
                pull(leader, budget);
                return null;
            });
        }
        ExecutorService loops = Executors.newFixedThreadPool(leaders.size());
        try {
            for (int poll = 0; poll < 500; poll++) {
                budget.set(BUDGET_BYTES);
                for (Future<Void> pull : loops.invokeAll(pulls)) {
                    pull.get();
                }
                assertThat(budget).hasValue(remainingAfterOnePull);
            }
        } finally {
            loops.shutdownNow();
        }
    }

    /** The fixture never completes a read, so every pull selects the same messages. */
    private static void pull(DriverFixture leader, AtomicLong budget) {
        leader.driver.handleCopyRequest(new QueueCopyRequest.Pull(SESSION), budget, 0, response -> {});
    }

    private static DriverFixture leaderWithBacklog() {
        DriverFixture leader = new DriverFixture(Map.of(), true);
        leader.inBatch(() -> {
            for (int i = 0; i < 5_000; i++) {
                leader.enqueue();
            }
        });
        QueueCopyResponse.LiveIds empty = new QueueCopyResponse.LiveIds(
                MessageId.ZERO, MessageId.ZERO, new IdRangeSet(), true, QueueMode.PASSIVE);
        leader.driver.handleCopyRequest(
                new QueueCopyRequest.Compare(SESSION, empty), new AtomicLong(), 0, response -> {});
        return leader;
    }
}
