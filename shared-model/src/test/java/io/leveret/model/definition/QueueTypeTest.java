package io.leveret.model.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueueTypeTest {
    private static final VhostName VHOST = new VhostName("/");

    @ParameterizedTest
    @CsvSource({
        "orders,        ,        CLASSIC, classic, false, false",
        "orders,        classic, CLASSIC, classic, false, false",
        "orders,        stream,  CLASSIC, classic, false, false",
        "orders,        quorum,  QUORUM,  quorum,  true,  false",
        "amq.delayed.x, quorum,  DELAY,   quorum,  true,  true"
    })
    void nameAndArgumentSelectTheRules(
            String name, String argument, QueueType type, String keyword, boolean isReplicated, boolean isDelay) {
        Map<String, Object> arguments = argument == null ? Map.of() : Map.of("x-queue-type", argument);
        QueueDefinition queue = new QueueDefinition(new QueueName(VHOST, name), true, false, false, arguments);

        assertThat(queue.type()).isEqualTo(type);
        assertThat(queue.isQuorum()).isEqualTo(isReplicated);
        assertThat(type.keyword()).isEqualTo(keyword);
        assertThat(type.replicatesByMajority()).isEqualTo(isReplicated);
        assertThat(type.countsDeliveries()).isEqualTo(isReplicated);
        assertThat(type.holdsUntilDue()).isEqualTo(isDelay);
        assertThat(type.ignoresPolicies()).isEqualTo(isDelay);
    }

    @ParameterizedTest
    @CsvSource({
        "ALL,            max-length,     true,  true",
        "QUEUES,         delivery-limit, false, true",
        "CLASSIC_QUEUES, max-length,     true,  false",
        "QUORUM_QUEUES,  max-length,     false, true",
        "STREAMS,        max-length,     false, false",
        "EXCHANGES,      max-length,     false, false"
    })
    void applyToAndKeysDecideWhichTypesAcceptAPolicy(ApplyTo applyTo, String key, boolean classic, boolean quorum) {
        PolicyDefinition policy = new PolicyDefinition(VHOST, "p", ".*", applyTo, 0, Map.of(key, 1L));

        assertThat(QueueType.CLASSIC.accepts(policy)).isEqualTo(classic);
        assertThat(QueueType.QUORUM.accepts(policy)).isEqualTo(quorum);
        assertThat(QueueType.STREAM.accepts(policy)).isFalse();
    }
}
