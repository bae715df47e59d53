package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A forecast of the state of the queues if the given nodes were lost or stopped. It includes problems that already
 * exist.
 *
 * @param nodes the nodes that would be lost or stopped
 * @param hasMajority whether a connected majority of the voting nodes would remain; if not, every queue stops
 * @param isSafe whether a majority is left, every queue continues with all its messages, and no network problem remains
 * @param effects the effects that apply to at least one queue, worst first
 * @param networkProblems a message for each broken link and each unresponsive node; empty if {@code isSafe}
 */
public record WhatIf(
        List<String> nodes,
        @JsonProperty("majority") boolean hasMajority,
        @JsonProperty("safe") boolean isSafe,
        List<Affected> effects,
        @JsonProperty("network_problems") List<String> networkProblems) {
    /** Maximum number of queues listed per effect. */
    public static final int NAMED_MAX = 100;

    /** Defaults to an empty list of network problems, because releases before 1.2.0 do not send this field. */
    public WhatIf {
        networkProblems = Objects.requireNonNullElse(networkProblems, List.of());
    }

    public WhatIf(List<String> nodes, boolean hasMajority, boolean isSafe, List<Affected> effects) {
        this(nodes, hasMajority, isSafe, effects, List.of());
    }

    /** Returns a copy that lists only queues of matching vhosts. The counts are kept, to show the full risk. */
    public WhatIf naming(Predicate<String> filter) {
        return new WhatIf(
                nodes,
                hasMajority,
                isSafe,
                effects.stream().map(affected -> affected.filterByVhost(filter)).toList(),
                networkProblems);
    }

    /** The effect on a queue of losing the nodes, ordered from worst to best. */
    public enum Effect {
        DELETED("be deleted, because no replica is left of a transient queue"),
        INCOMPLETE("continue without the messages that only an absent node has"),
        STOPS("stop until a node returns"),
        NACKS("nack publishes until another replica is in sync"),
        FAILS_OVER("fail over with all messages"),
        ENDS("end with the client, being exclusive or for replies"),
        NONE("continue as before");

        private final String description;

        Effect(String description) {
            this.description = description;
        }

        public boolean isHarmful() {
            return compareTo(NACKS) <= 0;
        }

        /** Returns the name used in JSON. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The queues that share one effect.
     *
     * @param effect one of {@link Effect}; later releases may add effects
     * @param isHarmful whether the queues would lack messages, stop or nack publishes
     * @param count the number of queues
     * @param summary a phrase for people, such as {@code 3 queues would stop until a node returns}
     * @param queues the first {@link #NAMED_MAX} queues
     */
    public record Affected(
            String effect,
            @JsonProperty("harmful") boolean isHarmful,
            int count,
            String summary,
            List<AffectedQueue> queues) {
        public static Affected of(Effect effect, int count, List<AffectedQueue> queues) {
            String summary = count + (count == 1 ? " queue would " : " queues would ") + effect.description;
            return new Affected(effect.word(), effect.isHarmful(), count, summary, queues);
        }

        private Affected filterByVhost(Predicate<String> filter) {
            return new Affected(
                    effect,
                    isHarmful,
                    count,
                    summary,
                    queues.stream().filter(queue -> filter.test(queue.vhost())).toList());
        }
    }

    /**
     * A queue in a forecast.
     *
     * @param vhost the name of the vhost
     * @param name the queue's name
     * @param leader the node of its predicted leader, if any
     * @param messagesOn the offline nodes that may hold messages which the leader lacks
     */
    public record AffectedQueue(
            String vhost,
            String name,
            @Nullable String leader,
            @JsonProperty("messages_on") List<String> messagesOn) {}
}
