package io.leveret.node.broker.vhost;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QueueArgumentsTest {
    private static final String OF_TYPE = "' for queue 'q' in vhost '/' of queue type rabbit_";

    private static String fault(String name, Object value) {
        Map<String, Object> arguments = new HashMap<>();
        arguments.put(name, value);
        return QueueArguments.validate(QueueName.of("/", "q"), arguments).orElse("");
    }

    private static String invalid(String name, String what) {
        return "invalid arg '" + name + "' for queue 'q' in vhost '/': " + what;
    }

    @Test
    void everyInvalidArgumentHasTheErrorTextThatClientsKnow() {
        Object[][] rows = {
            {"x-message-ttl", "x", "\"expected integer, got longstr\""},
            {"x-message-ttl", -1, "{value_negative,-1}"},
            {"x-message-ttl", 1.5, "\"expected integer, got double\""},
            {"x-message-ttl", true, "\"expected integer, got bool\""},
            {"x-message-ttl", null, "\"expected integer, got void\""},
            {"x-message-ttl", 1099511627776L, "{value_too_large,1099511627776}"},
            {"x-expires", 0, "{value_zero,0}"},
            {"x-expires", -1, "{value_negative,-1}"},
            {"x-expires", 1099511627776L, "{value_too_large,1099511627776}"},
            {"x-max-length", -1, "{value_negative,-1}"},
            {"x-max-length-bytes", "x", "\"expected integer, got longstr\""},
            {"x-max-priority", 256, "{max_value_exceeded,256}"},
            {"x-max-priority", (byte) -1, "{value_negative,-1}"},
            {"x-dead-letter-routing-key", "k", "routing_key_but_no_dlx_defined"},
            {"x-dead-letter-routing-key", 5, "{unacceptable_type,signedint}"},
            {"x-dead-letter-strategy", "bogus", "invalid_dlx_strategy"},
            {"x-overflow", "bogus", "invalid_overflow"},
            {"x-overflow", 5, "{unacceptable_type,signedint}"},
            {"x-queue-mode", "bogus", "\"unsupported queue mode 'bogus'\""},
            {"x-queue-mode", 5, "{unacceptable_type,signedint}"},
            {"x-queue-type", "bogus", "\"unsupported queue type 'bogus'\""},
            {"x-single-active-consumer", "x", "{unacceptable_type,longstr}"},
            {"x-queue-version", 3, "\"unsupported queue version '3'\""},
            {"x-queue-version", "x", "\"expected integer, got longstr\""},
            {"x-queue-master-locator", "balanced", "\"unsupported queue leader locator 'balanced'\""},
            {"x-queue-master-locator", 5, "{unacceptable_type,signedint}"},
        };
        for (Object[] row : rows) {
            assertThat(fault((String) row[0], row[1])).isEqualTo(invalid((String) row[0], (String) row[2]));
        }
        assertThat(fault("x-dead-letter-exchange", 5))
                .isEqualTo("invalid type 'signedint' for arg 'x-dead-letter-exchange' in queue 'q' in vhost '/'");
        assertThat(fault("x-dead-letter-exchange", null))
                .isEqualTo("invalid type 'void' for arg 'x-dead-letter-exchange' in queue 'q' in vhost '/'");
    }

    @Test
    void quorumQueuesHaveArgumentsOfTheirOwn() {
        assertThat(quorum("x-delivery-limit", 5)).isEmpty();
        assertThat(quorum("x-delivery-limit", -1)).isEmpty();
        assertThat(quorum("x-delivery-limit", -2).orElseThrow()).endsWith("{value_negative,-2}");
        assertThat(quorum("x-quorum-initial-group-size", 5)).isEmpty();
        assertThat(quorum("x-quorum-initial-group-size", 0))
                .contains("invalid arg 'x-quorum-initial-group-size' for queue 'q' in vhost '/': {value_zero,0}");
        assertThat(quorum("x-queue-leader-locator", "balanced")).isEmpty();
        assertThat(quorum("x-queue-leader-locator", "bogus"))
                .contains("invalid arg 'x-queue-leader-locator' for queue 'q' in vhost '/': "
                        + "\"unsupported queue leader locator 'bogus'\"");
    }

    @Test
    void anArgumentOfAnotherTypeOfQueueIsRefused() {
        for (String name : new String[] {"x-delivery-limit", "x-max-in-memory-length"}) {
            assertThat(fault(name, 5)).as(name).endsWith("'" + name + OF_TYPE + "classic_queue");
        }
        for (String name : new String[] {"x-max-age", "x-max-priority", "x-queue-version", "x-queue-master-locator"}) {
            assertThat(quorum(name, 1)).as(name).contains("invalid arg '" + name + OF_TYPE + "quorum_queue");
        }
        assertThat(QueueArguments.validate(QueueName.of("/", "q"), Map.of("x-queue-type", "stream", "x-max-age", "1D")))
                .contains(invalid("x-queue-type", "\"unsupported queue type 'stream'\""));
    }

    private static Optional<String> quorum(String name, Object value) {
        return QueueArguments.validate(new QueueDefinition(
                QueueName.of("/", "q"), true, false, false, Map.of("x-queue-type", "quorum", name, value)));
    }

    @Test
    void validArgumentsAreAccepted() {
        Object[][] rows = {
            {"x-message-ttl", 0},
            {"x-message-ttl", 315_360_000_000L},
            {"x-expires", 315_360_000_000L},
            {"x-expires", (short) 1},
            {"x-max-length", 0L},
            {"x-max-priority", 255},
            {"x-dead-letter-exchange", "nosuch"},
            {"x-overflow", "reject-publish-dlx"},
            {"x-dead-letter-strategy", "at-least-once"},
            {"x-queue-mode", "lazy"},
            {"x-queue-type", "classic"},
            {"x-single-active-consumer", true},
            {"x-queue-version", 2},
            {"x-queue-master-locator", "min-masters"},
            {"x-unknown-arg", Map.of("nested", 1)},
            {"unknown", null}
        };
        for (Object[] row : rows) {
            assertThat(fault((String) row[0], row[1])).as("%s", row[0]).isEmpty();
        }
    }
}
