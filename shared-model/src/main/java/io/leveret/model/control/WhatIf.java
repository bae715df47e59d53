package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state that the queues would be in without some nodes. It includes harm that exists already.
 *
 * @param nodes the nodes in question
 * @param hasMajority whether a majority of the voters would remain and reach each other; if not, every queue stops
 * @param isSafe whether a majority is left, every queue continues with all its messages, and no network problem remains
 * @param effects those that some queue would suffer, the worst first
 * @param networkProblems a message for each broken link and each unresponsive node; empty if the departure is safe
 */
public record WhatIf(
        List<String> nodes,
        @JsonProperty("majority") boolean hasMajority,
        @JsonProperty("safe") boolean isSafe,
        List<Affected> effects,
        @JsonProperty("network_problems") List<String> networkProblems) {
    /** Of each effect, so many queues are named. */
    public static final int NAMED_MAX = 100;

    /** Releases before 1.2.0 report no network problems. */
    public WhatIf {
        networkProblems = Objects.requireNonNullElse(networkProblems, List.of());
    }

    public WhatIf(List<String> nodes, boolean hasMajority, boolean isSafe, List<Affected> effects) {
        this(nodes, hasMajority, isSafe, effects, List.of());
    }

    /** The same, naming only queues of these vhosts. The counts stay, or the answer would be too hopeful. */
    public WhatIf naming(Predicate<String> vhostFilter) {
        return new WhatIf(
                nodes,
                hasMajority,
                isSafe,
                effects.stream().map(each -> each.filterByVhost(vhostFilter)).toList(),
                networkProblems);
    }

    /** What becomes of a queue. The worst comes first. */
    public enum Effect {
        DELETED("be deleted, because no replica is left of a transient queue"),
        INCOMPLETE("go on without the messages that only an absent node has"),
        STOPS("stop until a node returns"),
        NACKS("nack publishes until another replica is in sync"),
        FAILS_OVER("fail over with all messages"),
        ENDS("end with the client, being exclusive or for replies"),
        NONE("go on as before");

        private final String description;

        Effect(String description) {
            this.description = description;
        }

        public boolean isHarmful() {
            return compareTo(NACKS) <= 0;
        }

        /** Its name in JSON. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The queues with one effect.
     *
     * @param effect the name of an {@link Effect} in lower case, so that a later release can add one
     * @param summary such as "3 queues would stop until a node returns"
     * @param queues the first {@link #NAMED_MAX}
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

        private Affected filterByVhost(Predicate<String> vhostFilter) {
            return new Affected(
                    effect,
                    isHarmful,
                    count,
                    summary,
                    queues.stream()
                            .filter(queue -> vhostFilter.test(queue.vhost()))
                            .toList());
        }
    }

    /**
     * @param leader null if it would have none
     * @param messagesOn absent nodes that may have messages which the leader lacks
     */
    public record AffectedQueue(
            String vhost,
            String name,
            @Nullable String leader,
            @JsonProperty("messages_on") List<String> messagesOn) {}
}
