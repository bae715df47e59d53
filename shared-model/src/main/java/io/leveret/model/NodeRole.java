package io.leveret.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What a member does for its cluster. Both roles vote on the metadata. */
public enum NodeRole {
    /** Holds queues and serves clients. */
    BROKER,
    /** Only votes, so that two brokers can lose one. */
    WITNESS;

    /** The role that the stored flag stands for. */
    public static NodeRole ofFlag(boolean isWitness) {
        return isWitness ? WITNESS : BROKER;
    }

    /** The role for a word in JSON; null for one of a later release. */
    @JsonCreator
    static @Nullable NodeRole of(String word) {
        return Arrays.stream(values())
                .filter(role -> role.word().equals(word))
                .findFirst()
                .orElse(null);
    }

    /** As in {@code LEVERET_ROLE} and in the HTTP API. */
    @JsonValue
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
