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
        IntStream.rangeClosed(1, 3).forEach(results::add);
        results.onConfirm(2, true, true, sink);
        IntStream.rangeClosed(4, 9).forEach(results::add);
        results.onConfirm(9, false, true, sink);
        results.onConfirm(5, false, false, sink);
        assertThat(reported).containsExactly(1, 2);

        results.onConfirm(8, true, true, sink);

        assertThat(reported).containsExactly(1, 2, 3, 4, -5, 6, 7, 8, 9);
        assertThat(results.isEmpty()).isTrue();
    }
}
