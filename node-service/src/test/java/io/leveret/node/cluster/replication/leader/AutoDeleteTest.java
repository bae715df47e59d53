package io.leveret.node.cluster.replication.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.queue.core.ServingState;
import io.leveret.node.broker.queue.core.ServingState.Reason;
import io.leveret.node.cluster.replication.context.UsageSource;
import io.leveret.node.runtime.ManualExecutor;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

class AutoDeleteTest implements AutoDelete.Host {
    private static final int GRACE_MILLIS = 60_000;
    private static final int RETURN_MILLIS = (int) TimeUnit.NANOSECONDS.toMillis(AutoDelete.RECONNECT_GRACE_NANOS);

    private final ManualExecutor loop = new ManualExecutor();
    private final ArrayDeque<LongConsumer> queries = new ArrayDeque<>();
    private final ServingState serving = new ServingState();
    private boolean hasConsumers;
    private boolean hasDeadLetters;
    private boolean isDeleted;

    @Override
    public boolean postponeForDeadLetters() {
        return hasDeadLetters;
    }

    @Override
    public boolean hasConsumers() {
        return hasConsumers;
    }

    @Override
    public void queryUsage(LongConsumer callback) {
        queries.add(callback);
    }

    @Override
    public void delete(boolean hasWaited) {
        isDeleted = true;
    }

    private AutoDelete leader(boolean isFirst) {
        return new AutoDelete(loop, serving, TimeUnit.MILLISECONDS.toNanos(GRACE_MILLIS), isFirst, this);
    }

    @Test
    void theFirstLeaderAsksNobody() {
        leader(true).onLastConsumerLeft(false);
        assertThat(isDeleted).isTrue();
    }

    @Test
    void afterALostConsumerEveryLiveNodeMustReportThatItHasNone() {
        AutoDelete queue = leader(true);
        queue.onConsumerLost();
        queue.onLastConsumerLeft(false);
        assertThat(queue.isDecisionPending()).isTrue();
        for (long usage : new long[] {UsageSource.UNKNOWN, UsageSource.IN_USE}) {
            queries.remove().accept(usage);
            loop.advanceMillis(RETURN_MILLIS);
            assertThat(isDeleted).isFalse();
            assertThat(queue.isDecisionPending()).as("declarations wait").isFalse();
        }
        queries.remove().accept(0);
        assertThat(isDeleted).isTrue();
    }

    @Test
    void aConsumerThatArrivesDuringTheQueryKeepsTheQueue() {
        leader(false).onLastConsumerLeft(false);
        hasConsumers = true;
        queries.remove().accept(0);
        assertThat(isDeleted).isFalse();
    }

    @Test
    void aDeclarationCancelsADeletionThatASilentNodeHasPostponed() {
        AutoDelete queue = leader(false);
        queue.onLastConsumerLeft(false);
        queries.remove().accept(UsageSource.UNKNOWN);
        queue.onDeclared();
        loop.advanceMillis(RETURN_MILLIS);
        assertThat(queries).isEmpty();
        assertThat(isDeleted).isFalse();
    }

    @Test
    void aSwitchoverVoidsTheQuery() {
        AutoDelete queue = leader(false);
        queue.onLastConsumerLeft(false);
        serving.set(Reason.SWITCHOVER, true);
        queries.remove().accept(0);
        assertThat(isDeleted).isFalse();
    }

    @Test
    void waitsForPendingDeadLetters() {
        AutoDelete queue = leader(true);
        hasDeadLetters = true;
        queue.onLastConsumerLeft(false);
        assertThat(queue.isDecisionPending()).isTrue();

        for (int i = 0; i < 400; i++) {
            loop.advanceMillis(20);
        }
        queries.remove().accept(0);
        assertThat(isDeleted).isFalse();
        assertThat(queue.isDecisionPending())
                .as("a stuck target blocks declarations")
                .isFalse();

        hasDeadLetters = false;
        loop.advanceMillis(RETURN_MILLIS);
        queries.remove().accept(0);
        assertThat(isDeleted).isTrue();
    }
}
