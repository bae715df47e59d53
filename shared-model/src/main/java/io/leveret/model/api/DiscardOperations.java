package io.leveret.model.api;

import static io.leveret.model.api.Operation.post;

import io.leveret.model.api.Operation.BodyMode;
import io.leveret.model.control.DiscardAcknowledgement;

/** Operations on the recent discards of queues and exchanges. */
public final class DiscardOperations {
    public static final Operation<Void> ACKNOWLEDGE_QUEUE = post(
                    "queues/{vhost}/{name}/discards/acknowledge", DiscardAcknowledgement.class)
            .body(BodyMode.STRICT)
            .refusesIgnored("reason", "reasons", "kind", "kinds")
            .forward(Tag.MANAGEMENT, "Acknowledges the recent discards of a queue, which may have been deleted")
            .audited(Audit.action("acknowledge the discards of", "queue").withBody());
    public static final Operation<Void> ACKNOWLEDGE_EXCHANGE = post(
                    "exchanges/{vhost}/{name}/discards/acknowledge", DiscardAcknowledgement.class)
            .body(BodyMode.STRICT)
            .refusesIgnored("reason", "reasons", "kind", "kinds")
            .forward(Tag.MANAGEMENT, "Acknowledges the recent unroutable messages of an exchange")
            .audited(Audit.action("acknowledge the discards of", "exchange").withBody());
    public static final Operation<Void> ACKNOWLEDGE_VHOST = post(
                    "vhosts/{vhost}/discards/acknowledge", DiscardAcknowledgement.class)
            .body(BodyMode.STRICT)
            .refusesIgnored("reason", "reasons", "kind", "kinds", "name", "queue", "exchange")
            .forward(Tag.MANAGEMENT, "Acknowledges the recent discards of all queues and exchanges of a vhost")
            .audited(Audit.action("acknowledge the discards of", "vhost")
                    .named("{vhost}")
                    .withBody());

    private DiscardOperations() {}

    /** Returns the request, which needs a {@link DiscardAcknowledgement} as its body. */
    public static Operation.Call<Void> acknowledge(String vhost, boolean isExchange, String name) {
        return isExchange
                ? ACKNOWLEDGE_EXCHANGE.at(vhost, name.isEmpty() ? "amq.default" : name)
                : ACKNOWLEDGE_QUEUE.at(vhost, name);
    }
}
