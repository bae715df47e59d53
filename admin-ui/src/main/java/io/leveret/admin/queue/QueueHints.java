package io.leveret.admin.queue;

import io.leveret.admin.web.form.ArgumentEditor;
import io.leveret.admin.web.form.ArgumentEditor.Group;
import io.leveret.admin.web.form.ArgumentEditor.Hint;
import io.leveret.model.definition.QueueType;
import java.util.List;

/** The arguments suggested by the “Add a new queue” form. */
final class QueueHints {
    static final ArgumentEditor EDITOR = new ArgumentEditor(List.of(
            new Group(
                    "Limits",
                    Hint.number("Message TTL", "x-message-ttl", "Milliseconds that a message may wait."),
                    Hint.number("Auto expire", "x-expires", "Milliseconds without use until the queue is deleted."),
                    Hint.number("Max length", "x-max-length", "How many ready messages the queue holds."),
                    Hint.number(
                            "Max length bytes",
                            "x-max-length-bytes",
                            "How many bytes the bodies of ready messages may have."),
                    Hint.of(
                            "Overflow behaviour",
                            "x-overflow",
                            "reject-publish",
                            "What a full queue does: drop-head, reject-publish or reject-publish-dlx.")),
            new Group(
                    "Dead letters",
                    Hint.of(
                            "Dead letter exchange",
                            "x-dead-letter-exchange",
                            "",
                            "Gets rejected and expired messages. Empty means the default exchange."),
                    Hint.of(
                            "Dead letter routing key",
                            "x-dead-letter-routing-key",
                            "",
                            "Replaces their routing key. It needs a dead letter exchange."),
                    Hint.of(
                            "Dead letter at least once",
                            "x-dead-letter-strategy",
                            "at-least-once",
                            "at-least-once or at-most-once.")),
            new Group(
                    "Delivery",
                    Hint.number("Maximum priority", "x-max-priority", "The highest priority, up to 255."),
                    Hint.of(
                            "Single active consumer",
                            "x-single-active-consumer",
                            true,
                            "One consumer gets all messages, and the others stand by."),
                    Hint.number(
                            "Consumer timeout",
                            "x-consumer-timeout",
                            "Milliseconds in which a consumer must ack a message.")),
            new Group(
                    "Retries",
                    Hint.of(
                            "Retry type",
                            "x-delayed-retry-type",
                            "all",
                            "Which requeued messages wait: all, failed or returned."),
                    Hint.number("Retry min delay", "x-delayed-retry-min", "Milliseconds before the first retry."),
                    Hint.number("Retry max delay", "x-delayed-retry-max", "The longest delay in milliseconds."),
                    Hint.number(
                            "Retry multiplier", "x-delayed-retry-multiplier", "The factor by which each delay grows."),
                    Hint.number(
                            "Delivery limit",
                            "x-delivery-limit",
                            "How often a message may be requeued. A classic queue also needs a retry type.")),
            new Group(
                    "Storage",
                    Hint.of("Lazy", "x-queue-mode", "lazy", "lazy keeps the bodies on disk."),
                    Hint.of(
                            "Quorum",
                            QueueType.ARGUMENT,
                            QueueType.QUORUM.keyword(),
                            "classic, or quorum for a durable queue."),
                    Hint.of(
                            "Leader locator",
                            "x-queue-master-locator",
                            "client-local",
                            "Chooses the first leader: client-local, min-masters or random."))));

    private QueueHints() {}
}
