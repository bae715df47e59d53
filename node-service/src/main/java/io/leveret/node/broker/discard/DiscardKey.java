package io.leveret.node.broker.discard;

import io.leveret.model.VhostName;
import io.leveret.model.view.DiscardSummary;
import io.leveret.model.view.MessageOutcome;

/** Identifies the discards of one queue or exchange for one reason. */
public record DiscardKey(VhostName vhost, Type type, String name, MessageOutcome reason) {
    public enum Type {
        QUEUE("queue"),
        /** Deleted queues with generated names share a name, such as {@code amq.gen-*}. */
        DELETED_QUEUE(DiscardSummary.DELETED_QUEUE),
        EXCHANGE("exchange");

        private final String word;

        Type(String word) {
            this.word = word;
        }

        /** Returns the name used in JSON. */
        public String word() {
            return word;
        }
    }
}
