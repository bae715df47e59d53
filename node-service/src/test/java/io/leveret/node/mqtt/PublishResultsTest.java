package io.leveret.node.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PublishResultsTest {
    @Test
    void reportsInPublishOrder() {
        PublishResults results = new PublishResults();
        List<Integer> reported = new ArrayList<>();
        PublishResults.Sink sink = (value, isConfirmed) -> reported.add(isConfirmed ? value : -value);
        IntStream.rangeClosed(1, 3).forEach(value -> results.add(value, false));
        results.onConfirm(2, true, true, sink);
        IntStream.rangeClosed(4, 9).forEach(value -> results.add(value, false));
        results.onConfirm(9, false, true, sink);
        results.onConfirm(5, false, false, sink);
        assertThat(reported).containsExactly(1, 2);

        results.onConfirm(8, true, true, sink);

        assertThat(reported).containsExactly(1, 2, 3, 4, -5, 6, 7, 8, 9);
        assertThat(results.isEmpty()).isTrue();
    }

    @Test
    void holdsLaterResultsBehindHeldPublish() {
        PublishResults results = new PublishResults();
        List<String> events = new ArrayList<>();
        PublishResults.Sink sink = new PublishResults.Sink() {
            @Override
            public void onResult(int value, boolean isConfirmed) {
                events.add("result " + value);
            }

            @Override
            public void onHeldResult(long tag, int value, boolean isConfirmed) {
                events.add("held " + value);
            }
        };
        IntStream.rangeClosed(1, 4).forEach(value -> results.add(value, value % 2 == 0));
        results.onConfirm(4, false, true, sink);
        results.onConfirm(3, true, true, sink);
        results.release(4, sink);
        assertThat(events).containsExactly("held 4", "held 2", "result 1");

        results.release(2, sink);

        assertThat(events).endsWith("result 1", "result 2", "result 3", "result 4");
    }
}
