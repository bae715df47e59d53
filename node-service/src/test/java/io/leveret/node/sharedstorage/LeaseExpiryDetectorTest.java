package io.leveret.node.sharedstorage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LeaseExpiryDetectorTest {
    private static final long SECOND = 1_000_000_000;

    private final LeaseExpiryDetector judge = new LeaseExpiryDetector(5 * SECOND, 2 * SECOND);

    private static String renewed(int times) {
        return new LeaseRecord(true, times, 5_000, "10.0.0.1:15681").format();
    }

    private boolean isOver(String content, long before, long after) {
        return judge.checkExpired(3, content, before * SECOND, after * SECOND);
    }

    @Test
    void theLeaseIsOverWhenItsFileHasNotChangedForTheLeaseAndTheMargin() {
        assertThat(isOver(renewed(1), 100, 100)).isFalse();
        assertThat(isOver(renewed(1), 106, 106)).isFalse();
        assertThat(isOver(renewed(2), 107, 107)).as("renewed").isFalse();
        assertThat(isOver(renewed(2), 113, 113)).isFalse();
        assertThat(isOver(renewed(2), 114, 114)).isTrue();
    }

    @Test
    void aPauseOfTheWaitingProcessDoesNotCountAsSilenceOfTheOwner() {
        assertThat(isOver(renewed(1), 100, 101)).isFalse();
        // The waiting process was stopped while it read, so the content is from before the pause.
        assertThat(isOver(renewed(1), 102, 900)).isFalse();
        assertThat(isOver(renewed(2), 900, 900)).isFalse();
    }

    @Test
    void theTimeCountsFromTheEndOfTheLookThatFoundAChange() {
        assertThat(isOver(renewed(1), 100, 105)).isFalse();
        assertThat(isOver(renewed(1), 111, 111)).isFalse();
        assertThat(isOver(renewed(1), 112, 112)).isTrue();
    }

    @Test
    void aLongerLeaseOfTheOwnerCounts() {
        String longer = new LeaseRecord(true, 1, 60_000, "owner").format();

        assertThat(isOver(longer, 100, 100)).isFalse();
        assertThat(isOver(longer, 161, 161)).isFalse();
        assertThat(isOver(longer, 162, 162)).isTrue();
    }

    @Test
    void anOwnerThatEndedAsPlannedIsNotWaitedFor() {
        assertThat(isOver(new LeaseRecord(false, 7, 5_000, "owner").format(), 100, 100))
                .isTrue();
    }

    @Test
    void aNewOwnerIsWatchedFromItsFirstSign() {
        assertThat(isOver("", 100, 100)).as("a file without content yet").isFalse();
        assertThat(judge.checkExpired(4, "", 107 * SECOND, 107 * SECOND)).isFalse();
        assertThat(judge.checkExpired(4, "", 114 * SECOND, 114 * SECOND)).isTrue();
    }

    @Test
    void aHalfWrittenRecordIsNone() {
        String whole = renewed(12);

        assertThat(LeaseRecord.parse(whole)).isEqualTo(new LeaseRecord(true, 12, 5_000, "10.0.0.1:15681"));
        for (int length = 0; length < whole.length(); length++) {
            assertThat(LeaseRecord.parse(whole.substring(0, length))).isNull();
        }
    }
}
