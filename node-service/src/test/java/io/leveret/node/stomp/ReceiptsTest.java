package io.leveret.node.stomp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReceiptsTest implements Receipts.Client {
    private final List<String> answers = new ArrayList<>();
    private final Receipts receipts = new Receipts(this);

    @Override
    public void receipt(String id) {
        answers.add(id);
    }

    @Override
    public void refused(String destination, String receipt) {
        answers.add("refused " + receipt);
    }

    private void confirm(long number, boolean isMultiple, boolean isConfirmed) {
        receipts.confirmed(number, isMultiple, isConfirmed);
        receipts.release();
    }

    @Test
    void anAnswerWaitsForAllEarlierSendsAlsoForThoseWithoutAReceipt() {
        receipts.sent("slow", null);
        receipts.sent("fast", "2");
        receipts.add(0, () -> answers.add("other"));
        receipts.sent("fast", "3");

        confirm(2, false, true);
        confirm(3, false, true);
        assertThat(answers).isEmpty();

        confirm(1, false, true);
        assertThat(answers).containsExactly("2", "other", "3");
    }

    @Test
    void nothingFollowsTheFirstRefusedSend() {
        List.of("1", "2", "3", "4").forEach(each -> receipts.sent("q", each));

        confirm(4, false, false);
        confirm(1, false, true);
        confirm(3, true, false);
        receipts.add(0, () -> answers.add("other"));

        assertThat(answers).containsExactly("1", "refused 2");
    }

    @Test
    void answersBehindAnUnconfirmedSendAreBounded() {
        receipts.sent("slow", null);
        IntStream.range(0, 100).forEach(each -> receipts.add(60_000, () -> {}));
        assertThat(receipts.isFull()).isTrue();

        confirm(1, false, true);
        assertThat(receipts.isFull()).isFalse();
    }
}
