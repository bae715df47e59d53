package io.leveret.model.definition;

import io.leveret.model.QueueName;
import java.util.Map;

/**
 * A queue as declared. The arguments are immutable, and hold field-table values: String, Boolean, Byte, Short, Integer,
 * Long, Float, Double, BigDecimal, Date, byte[], List or Map.
 */
public record QueueDefinition(
        QueueName name, boolean isDurable, boolean isExclusive, boolean isAutoDelete, Map<String, Object> arguments) {
    public QueueKind kind() {
        return QueueKind.of(name);
    }

    public QueueType type() {
        QueueType declared = QueueType.declaredBy(arguments);
        if (declared != QueueType.QUORUM) {
            return declared;
        }
        QueueKind kind = kind();
        return kind == QueueKind.DELAY ? QueueType.DELAY : kind.isCompacted() ? QueueType.COMPACTED : declared;
    }

    /** Whether it was declared with {@code x-dead-letter-exchange}. */
    public boolean hasOwnDeadLetterExchange() {
        return arguments.get(PolicyKey.DEAD_LETTER_EXCHANGE.argument()) instanceof String;
    }

    /** Whether it was declared with {@code x-queue-type: quorum}. */
    public boolean isQuorum() {
        return QueueType.declaredBy(arguments) == QueueType.QUORUM;
    }
}
