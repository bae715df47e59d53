package io.leveret.system.routing;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The arguments of the workload's queues.
 *
 * @param isQuorum whether they are quorum queues. Otherwise a policy must mirror them.
 */
public record QueueOptions(boolean isQuorum, Duration expires) {
    Map<String, Object> permanent() {
        return isQuorum ? Map.of("x-queue-type", "quorum") : Map.of();
    }

    Map<String, Object> expiring() {
        Map<String, Object> arguments = new HashMap<>(permanent());
        arguments.put("x-expires", (int) expires.toMillis());
        return arguments;
    }

    /** Expiring, and dead-lettering with the queue's name as the routing key. */
    Map<String, Object> deadLettering(String queue) {
        Map<String, Object> arguments = expiring();
        arguments.put("x-dead-letter-exchange", Exchange.DEAD_LETTERS.amqpName);
        arguments.put("x-dead-letter-routing-key", queue);
        if (isQuorum) {
            // RabbitMQ guarantees dead-lettering only with both.
            arguments.put("x-dead-letter-strategy", "at-least-once");
            arguments.put("x-overflow", "reject-publish");
        }
        return arguments;
    }
}
