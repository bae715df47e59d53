package io.leveret.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The role of a cluster member. Members of both roles vote in the Raft group that holds the cluster metadata. */
public enum NodeRole {
    /** Holds queues and serves clients. */
    BROKER,
    /** Takes part only in Raft voting, so that a cluster with two brokers can survive the loss of either. */
    WITNESS;

    /** Converts the persisted boolean witness flag to a role. */
    public static NodeRole ofFlag(boolean isWitness) {
        return isWitness ? WITNESS : BROKER;
    }

    /** Parses the JSON name of a role. Returns null for an unknown role from a later release. */
    @JsonCreator
    static @Nullable NodeRole of(String word) {
        return Arrays.stream(values())
                .filter(role -> role.word().equals(word))
                .findFirst()
                .orElse(null);
    }

    /** Returns the name used in {@code LEVERET_ROLE} and in the HTTP API. */
    @JsonValue
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
