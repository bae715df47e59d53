package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.leveret.model.control.WhatIf.Effect;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * How safe a queue is against the loss of a node. The values are strings, so that later releases can add more.
 *
 * @param verdict one of {@link Verdict}
 * @param reason one of {@link SafetyReason}
 * @param ifLost the effect (if any) of losing each node, assuming that a majority remains:
 *     {@link io.leveret.model.control.WhatIf.Effect}
 * @param needsSync whether a mirror will lack the queue's older messages until an operator synchronises it
 */
public record SafetyView(
        String verdict,
        String reason,
        @JsonProperty("if_lost") Map<String, String> ifLost,
        @JsonProperty("needs_sync") boolean needsSync) {

    public static SafetyView of(SafetyReason reason, Map<String, Effect> ifLost, boolean needsSync) {
        Map<String, String> effects = new TreeMap<>();
        ifLost.forEach((node, effect) -> effects.put(node, effect.word()));
        return new SafetyView(reason.verdict().word(), reason.word(), effects, needsSync);
    }

    public SafetyReason knownReason() {
        return Arrays.stream(SafetyReason.values())
                .filter(known -> known.name().equalsIgnoreCase(reason))
                .findFirst()
                .orElse(SafetyReason.NOT_REPORTED);
    }

    /** Returns the effect of losing a node. An unknown effect from a later release is treated as harmful. */
    public Effect effectOfLosing(String node) {
        String name = ifLost.getOrDefault(node, Effect.NONE.word());
        return Arrays.stream(Effect.values())
                .filter(effect -> effect.name().equalsIgnoreCase(name))
                .findFirst()
                .orElse(Effect.STOPS);
    }
}
