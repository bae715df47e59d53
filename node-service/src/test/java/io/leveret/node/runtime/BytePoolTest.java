package io.leveret.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BytePoolTest {
    private static final int MIB = 1 << 20;

    private final BytePool pool = new BytePool(32 * MIB);
    private final List<String> told = new ArrayList<>();

    private BytePool.Share share(String name) {
        return pool.share(new BytePool.Holder() {
            @Override
            public void room() {
                told.add(name + " has room");
            }

            @Override
            public void starved(boolean isStarved) {
                told.add(name + (isStarved ? " is starved" : " is not starved"));
            }
        });
    }

    private static long fill(BytePool.Share share, long bytes) {
        long taken = 0;
        while (share.tryTake(bytes)) {
            taken += bytes;
        }
        return taken;
    }

    @Test
    void stuckHoldersTogetherStayWithinThePool() {
        long taken = 0;
        for (int i = 0; i < 1_000; i++) {
            taken += fill(share("stuck"), 100_000);
        }
        assertThat(taken).isBetween(31L * MIB, 32L * MIB);
    }

    @Test
    void stuckHoldersLeaveRoomForLargeMessagesAndForBatchesOfSmallOnes() {
        for (int i = 0; i < 10; i++) {
            fill(share("stuck"), MIB);
        }
        assertThat(share("large").hasRoom(8 * MIB)).isTrue();
        assertThat(fill(share("small"), 1_000)).isGreaterThan(30_000);
    }

    @Test
    void aMessageLargerThanThePoolPassesAndStarvesNobody() {
        assertThat(share("huge").tryTake(128 * MIB)).isTrue();
        assertThat(share("other").tryTake(MIB)).isTrue();
    }

    @Test
    void aHolderHearsOnceWhenItsOwnReleaseMakesRoom() {
        BytePool.Share busy = share("busy");
        fill(busy, MIB);
        busy.release(MIB);
        busy.release(MIB);
        assertThat(told).containsExactly("busy has room");
    }

    @Test
    void aHolderWithNothingHearsWhenAnotherOneCloses() {
        BytePool.Share first = share("first");
        first.take(16 * MIB);
        share("second").take(16 * MIB);
        BytePool.Share late = share("late");
        assertThat(late.tryTake(MIB)).isFalse();

        first.close();

        assertThat(told).containsExactly("late is starved", "late is not starved", "late has room");
        assertThat(late.tryTake(MIB)).isTrue();
        assertThat(first.tryTake(1)).isFalse();
    }
}
