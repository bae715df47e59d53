package io.leveret.node.cluster.origin;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.cluster.peer.Reserve;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LinkSchedulerTest {
    private final ManualExecutor loop = new ManualExecutor();
    private final List<String> turns = new ArrayList<>();
    private int credit;
    private final Set<Reserve> reserves = EnumSet.noneOf(Reserve.class);
    private final LinkScheduler scheduler = new LinkScheduler(() -> credit > 0, reserves::contains);

    private void await(String name, boolean isSparse, long ticket) {
        LinkScheduler.Waiter waiter = new LinkScheduler.Waiter() {
            @Override
            public SerialExecutor executor() {
                return loop;
            }

            @Override
            public void onTurn() {
                turns.add(name);
                if (!isSparse) {
                    credit--;
                    await(name, false, scheduler.newTicket());
                }
            }
        };
        scheduler.enqueue(waiter, isSparse, ticket);
    }

    private void grant(int messages) {
        credit = messages;
        loop.inside(scheduler::resumeNext);
        ManualExecutor.settle(loop);
    }

    @Test
    void theLeastRecentlyServedConsumerGoesFirstAfterTheSparseOnes() {
        long oldest = scheduler.newTicket();
        await("b", false, scheduler.newTicket());
        await("c", false, scheduler.newTicket());
        await("a", false, oldest);
        grant(1);
        await("sparse", true, scheduler.newTicket());
        grant(1);
        grant(3);
        assertThat(turns).containsExactly("a", "sparse", "b", "c", "a", "b");
    }

    @Test
    void sparseConsumersThatUseAllCreditDoNotStarveTheOthers() {
        await("bulk", false, scheduler.newTicket());
        LinkScheduler.Waiter sparse = new LinkScheduler.Waiter() {
            @Override
            public SerialExecutor executor() {
                return loop;
            }

            @Override
            public void onTurn() {
                credit = 0;
            }
        };
        scheduler.enqueue(sparse, true, scheduler.newTicket());
        grant(1);
        assertThat(turns).containsExactly("bulk");
        assertThat(scheduler.hasOverdraft()).isTrue();
    }

    @Test
    void theBulkReserveAlsoResumesSparseConsumers() {
        await("sparse", true, scheduler.newTicket());
        reserves.add(Reserve.BULK);
        grant(0);
        assertThat(turns).containsExactly("sparse");
    }

    @Test
    void theSparseReserveResumesOnlySparseConsumers() {
        await("bulk", false, scheduler.newTicket());
        await("sparse", true, scheduler.newTicket());
        reserves.add(Reserve.SPARSE);
        grant(0);
        assertThat(turns).containsExactly("sparse");
        assertThat(scheduler.hasOverdraft()).isFalse();
    }
}
