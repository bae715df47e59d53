package io.leveret.node.cluster.origin;

import static io.leveret.node.broker.queue.QueueSettings.NOT_COUNTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.core.Claim;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class DeliveryTrackerTest {
    private final DeliveryTracker tracker = new DeliveryTracker();

    private static IdRangeSet held(Claim claim) {
        IdRangeSetBuilder ids = new IdRangeSetBuilder();
        claim.held().collectIds(1, Long.MAX_VALUE, ids);
        return ids.build();
    }

    @Test
    void deliveriesThatWereSettledWhileTheirIdsWereInFlightAreNotHeld() {
        tracker.onClaimable(true);
        tracker.onIdsRequested();
        tracker.settle(1, 1, Settlement.ACK);
        tracker.settle(2, 2, Settlement.REQUEUE);
        tracker.settle(3, 3, Settlement.REJECT);
        for (int number = 1; number <= 4; number++) {
            tracker.onMessageId(number, 1, 10 + number, NOT_COUNTED);
        }
        tracker.onIdsReceived();

        RecordWriter out = new RecordWriter();
        tracker.claim(4).write(out);
        Claim claim = Claim.read(new RecordReader(out.toByteArray()));

        assertThat(held(claim)).isEqualTo(IdRangeSet.range(1, 14, 14));
        assertThat(claim.acked()).isEqualTo(IdRangeSet.range(1, 11, 11));
        assertThat(claim.rejected()).isEqualTo(IdRangeSet.range(1, 13, 13));
        assertThat(HexFormat.of().formatHex(out.toByteArray()))
                .isEqualTo("04" + "01" + "0104010e" + "01010b0000" + "01010d0000");
    }

    @Test
    void anIdWhoseDeliveryWasLostIsNotGivenToTheNextDelivery() {
        tracker.onMessageId(1, 1, 11, NOT_COUNTED);
        tracker.onMessageId(2, 1, 12, NOT_COUNTED);
        tracker.onSessionEnded(1);
        tracker.onMessageId(2, 2, 5, NOT_COUNTED);

        IdRangeSetBuilder ids = new IdRangeSetBuilder();
        tracker.collectIds(2, 2, ids);

        assertThat(ids.build()).isEqualTo(IdRangeSet.range(2, 5, 5));
    }

    @Test
    void acksAreRetainedUntilTheLeaderReportsThemDurable() {
        tracker.onClaimable(true);
        int last = DeliveryTracker.REPORT_THRESHOLD + 1;
        for (int number = 1; number <= last; number++) {
            tracker.onMessageId(number, 1, number, NOT_COUNTED);
            tracker.settle(number, number, Settlement.ACK);
            assertThat(tracker.tryStartReport(false)).isEqualTo(number == DeliveryTracker.REPORT_THRESHOLD);
        }
        tracker.onSettlementsDurable();

        assertThat(tracker.claim(last).acked()).isEqualTo(IdRangeSet.range(1, last, last));
    }

    @Test
    void countedRequeuesAreRetainedWithTheirNewCounts() {
        tracker.onClaimable(true);
        tracker.onMessageId(1, 1, 11, 0);
        tracker.onMessageId(2, 1, 12, 4);
        tracker.onMessageId(3, 1, 13, 4);
        tracker.settle(1, 1, Settlement.REQUEUE);
        tracker.settle(2, 2, Settlement.RETURN);
        tracker.settle(3, 3, null);

        RecordWriter out = new RecordWriter();
        tracker.claim(3).write(out);

        assertThat(Claim.read(new RecordReader(out.toByteArray())).requeued())
                .containsExactly(
                        new Claim.Requeue(new MessageId(1, 11), 1, Settlement.REQUEUE),
                        new Claim.Requeue(new MessageId(1, 12), 5, Settlement.RETURN));
        assertThat(HexFormat.of().formatHex(out.toByteArray()))
                .isEqualTo("0301000000" + "02" + "010b0100" + "010c0501");
        tracker.onSettlementsDurable();
        assertThat(tracker.hasRetained()).isFalse();
    }
}
