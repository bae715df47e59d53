package io.leveret.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.runtime.MessagePool.Share;
import io.leveret.node.runtime.MessagePool.Use;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MessagePoolTest {
    private static final int MIB = 1 << 20;
    private static final long POOL_BYTES = 64 * MIB;

    private final MessagePool pool = new MessagePool(() -> POOL_BYTES);
    private final List<String> told = new ArrayList<>();

    private Share bridge(String name) {
        return pool.share(Use.BRIDGES, new MessagePool.Holder() {
            @Override
            public void onCapacityAvailable() {
                told.add(name + " has room");
            }

            @Override
            public void onStarvationChanged(boolean isStarved) {
                told.add(name + (isStarved ? " is starved" : " is not starved"));
            }
        });
    }

    private static long fill(Share share, long bytes) {
        long taken = 0;
        while (share.tryAcquire(bytes)) {
            taken += bytes;
        }
        return taken;
    }

    private void crowd(Use use) {
        for (int i = 0; i < 500; i++) {
            fill(pool.share(use), 100_000);
        }
    }

    @Test
    void stuckHoldersOfAllUsesStayWithinThePool() {
        EnumSet.allOf(Use.class).forEach(this::crowd);

        assertThat(pool.bytes()).isBetween(POOL_BYTES * 3 / 4, POOL_BYTES + Use.values().length * 100_000L);
    }

    @ParameterizedTest
    @EnumSource(Use.class)
    void aUseGoesOnWhileAllOthersAreStuck(Use use) {
        EnumSet.complementOf(EnumSet.of(use)).forEach(this::crowd);

        assertThat(fill(pool.share(use), 1_000)).isGreaterThan(MIB / 2);
        assertThat(pool.share(use).tryAcquire(16 * MIB)).isTrue();
    }

    @Test
    void stuckHoldersLeaveRoomForLargeMessagesAndForBatchesOfSmallOnes() {
        for (int i = 0; i < 10; i++) {
            fill(bridge("stuck"), MIB);
        }

        assertThat(bridge("large").checkCapacity(8 * MIB)).isTrue();
        assertThat(fill(bridge("small"), 1_000)).isGreaterThan(30_000);
    }

    @Test
    void noNumberOfStuckHoldersStopsASmallMessage() {
        crowd(Use.BRIDGES);

        assertThat(bridge("small").tryAcquire(MessagePool.SMALL_BYTES)).isTrue();
    }

    @Test
    void aMessageLargerThanThePoolPassesAloneAndStarvesNobody() {
        assertThat(bridge("huge").tryAcquire(128 * MIB)).isTrue();

        assertThat(bridge("other").tryAcquire(MIB)).isTrue();
        assertThat(bridge("second").tryAcquire(128 * MIB)).isFalse();
    }

    @Test
    void aHolderHearsOnceWhenThereIsRoom() {
        Share busy = bridge("busy");
        fill(busy, MIB);

        busy.release(MIB);
        busy.release(MIB);

        assertThat(told).containsExactly("busy has room");
    }

    @Test
    void aHolderWithNothingHearsWhenAnotherOneCloses() {
        Share first = bridge("first");
        first.forceAcquire(40 * MIB);
        Share late = bridge("late");
        assertThat(late.tryAcquire(40 * MIB)).isFalse();

        first.close();

        assertThat(told).containsExactly("late is starved", "late is not starved", "late has room");
        assertThat(late.tryAcquire(40 * MIB)).isTrue();
        assertThat(first.tryAcquire(1)).isFalse();
    }

    @Test
    void aLargeClaimIsNotOvertakenForEverBySmallerOnes() {
        List<Share> streaming = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            Share share = pool.share(Use.PUBLISHES);
            if (share.claim(MIB, () -> streaming.add(share))) {
                streaming.add(share);
            }
        }
        assertThat(pool.share(Use.PUBLISHES).claim(12 * MIB, () -> told.add("granted")))
                .isFalse();

        for (int answers = 0; answers < 200 && told.isEmpty(); answers++) {
            Share share = streaming.remove(0);
            share.release(MIB);
            if (share.claim(MIB, () -> streaming.add(share))) {
                streaming.add(share);
            }
        }

        assertThat(told).containsExactly("granted");
    }

    @Test
    void aReleaseDoesNotVisitWaitersThatCannotFit() {
        AtomicInteger limitChecks = new AtomicInteger();
        MessagePool counted = new MessagePool(() -> {
            limitChecks.incrementAndGet();
            return POOL_BYTES;
        });
        List<Share> granted = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            Share share = counted.share(Use.COPIES);
            if (share.claim(MIB, () -> granted.add(share))) {
                granted.add(share);
            }
        }
        limitChecks.set(0);

        for (int i = 0; i < 1_000; i++) {
            granted.get(i).releaseAll();
        }

        assertThat(limitChecks.get()).isLessThan(20_000);
    }

    @Test
    void noWaiterThatFitsIsLeftAfterARelease() {
        Random random = new Random(1);
        long[] own = new long[60];
        long[] wanted = new long[own.length];
        List<Share> shares = new ArrayList<>();
        for (int i = 0; i < own.length; i++) {
            int index = i;
            shares.add(pool.share(Use.values()[i % 3], () -> wanted[index] = 0));
        }
        for (int step = 0; step < 20_000; step++) {
            int i = random.nextInt(own.length);
            if (own[i] > 0 && random.nextInt(3) == 0) {
                long bytes = random.nextBoolean() ? own[i] : own[i] / 2;
                own[i] -= bytes;
                shares.get(i).release(bytes);
                for (int other = 0; other < own.length; other++) {
                    assertThat(wanted[other] > 0 && shares.get(other).fits(wanted[other]))
                            .isFalse();
                }
            } else {
                long bytes = 8 * MIB >> random.nextInt(12);
                boolean isTaken = shares.get(i).tryAcquire(bytes);
                own[i] += isTaken ? bytes : 0;
                wanted[i] = isTaken ? 0 : bytes;
            }
        }
    }

    @Test
    void holdersThatCannotWaitShareWhatTheirUseHas() {
        Share one = pool.share(Use.REQUESTS);
        Share two = pool.share(Use.REQUESTS);
        assertThat(one.acquireOrRefuse(30 * MIB, true)).isTrue();
        assertThat(two.acquireOrRefuse(2 * MIB, true)).isTrue();
        assertThat(two.acquireOrRefuse(1, true)).isFalse();

        one.close();

        assertThat(one.acquireOrRefuse(1, true)).as("it has ended").isFalse();
        assertThat(two.acquireOrRefuse(500 * MIB, false)).isFalse();
        assertThat(two.acquireOrRefuse(500 * MIB, true)).as("alone").isTrue();
        assertThat(pool.share(Use.REQUESTS).acquireOrRefuse(1, true)).isFalse();
    }

    @Test
    void everyClaimIsGrantedAndNothingIsLeftWhenAllHaveReleased() {
        Random random = new Random(1);
        int largest = 16 * MIB;
        List<Share> holding = new ArrayList<>();
        int released = 0;
        for (int claims = 0; claims < 20_000 || !holding.isEmpty(); ) {
            if (claims < 20_000 && claims - released < 300 && random.nextBoolean()) {
                claims++;
                Share share = pool.share(Use.values()[random.nextInt(Use.values().length)]);
                if (share.claim(largest >> random.nextInt(8), () -> holding.add(share))) {
                    holding.add(share);
                }
            } else if (!holding.isEmpty()) {
                holding.remove(random.nextInt(holding.size())).releaseAll();
                released++;
            }
            assertThat(pool.bytes()).isLessThanOrEqualTo(POOL_BYTES + (long) Use.values().length * largest);
        }

        assertThat(released).isEqualTo(20_000);
        assertThat(pool.bytes()).isZero();
    }
}
