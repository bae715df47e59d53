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
    public void sendReceipt(String id) {
        answers.add(id);
    }

    @Override
    public void onSendRefused(String destination, String receipt) {
        answers.add("refused " + receipt);
    }

    private void confirm(long number, boolean isMultiple, boolean isConfirmed) {
        receipts.onConfirm(number, isMultiple, isConfirmed);
        receipts.flush();
    }

    @Test
    void anAnswerWaitsForAllEarlierSendsAlsoForThoseWithoutAReceipt() {
        receipts.onSend("slow", null);
        receipts.onSend("fast", "2");
        receipts.enqueue(0, () -> answers.add("other"));
        receipts.onSend("fast", "3");

        confirm(2, false, true);
        confirm(3, false, true);
        assertThat(answers).isEmpty();

        confirm(1, false, true);
        assertThat(answers).containsExactly("2", "other", "3");
    }

    @Test
    void nothingFollowsTheFirstRefusedSend() {
        List.of("1", "2", "3", "4").forEach(each -> receipts.onSend("q", each));

        confirm(4, false, false);
        confirm(1, false, true);
        confirm(3, true, false);
        receipts.enqueue(0, () -> answers.add("other"));

        assertThat(answers).containsExactly("1", "refused 2");
    }

    @Test
    void answersBehindAnUnconfirmedSendAreBounded() {
        receipts.onSend("slow", null);
        IntStream.range(0, 100).forEach(each -> receipts.enqueue(60_000, () -> {}));
        assertThat(receipts.isFull()).isTrue();

        confirm(1, false, true);
        assertThat(receipts.isFull()).isFalse();
    }
}
