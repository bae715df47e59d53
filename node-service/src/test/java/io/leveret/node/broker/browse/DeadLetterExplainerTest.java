package io.leveret.node.broker.browse;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.model.view.DeadLetterView;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeadLetterExplainerTest {
    private static final long NOW = 1_000_000_000_000L;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "rejected | 1 | 0 | 0 | rejected in q just now",
                "rejected | 1 | 5 | 190 | rejected in q 3 minutes ago, 5 attempts",
                "rejected | 5 | 0 | 3600 | first rejected in q 1 hour ago, 5 attempts",
                "expired | 2 | 0 | 200000 | first expired in q 2 days ago, 2 times",
                "maxlen | 1 | 0 | -5 | dropped by the length limit of q just now",
                "delivery_limit | 1 | 4 | 59 | reached the delivery limit in q 59 seconds ago, 4 attempts",
                "odd | 1 | 0 | 1 | dead-lettered (odd) in q 1 second ago"
            })
    void explainsEachReason(String reason, long count, long attempts, long ageSeconds, String summary) {
        Date time = new Date(NOW - ageSeconds * 1_000);
        Map<String, Object> death =
                Map.of("queue", "q", "reason", reason, "count", count, "attempts", attempts, "time", time);
        assertThat(explain(List.of(death)).summary()).isEqualTo(summary);
    }

    @Test
    void prefersTheQueueThatARequeueWouldChoose() {
        Map<String, Object> own = Map.of("queue", "dead", "reason", "expired");
        assertThat(explain(List.of(own, Map.of("queue", "q", "reason", "rejected")))
                        .summary())
                .isEqualTo("rejected in q");
        assertThat(explain(List.of(own)).summary()).isEqualTo("expired in dead");
    }

    @Test
    void toleratesAForgedHeader() {
        assertThat(explain("text")).isNull();
        assertThat(explain(List.of(1, Map.of("queue", 7), Map.of("queue", "q".repeat(256)))))
                .isNull();
        assertThat(explain(List.of(Map.of("queue", "q", "reason", 1, "count", "x", "time", 2, "routing-keys", 3)))
                        .summary())
                .isEqualTo("dead-lettered (unknown) in q");
    }

    private static DeadLetterView explain(Object deaths) {
        byte[] header =
                MessageProperties.builder().headers(Map.of("x-death", deaths)).toBytes();
        return DeadLetterExplainer.explain(
                new Message("", "", header, new byte[0], false), QueueName.of("/", "dead"), NOW);
    }
}
