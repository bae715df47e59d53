package io.leveret.admin.safety;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.model.control.WhatIf.Effect;
import io.leveret.model.problem.SafetyAdvice;
import io.leveret.model.view.ReplicaView;
import io.leveret.model.view.SafetyReason;
import java.util.Set;

/** Refines {@link SafetyAdvice} with the state of a queue's replicas, for the pages that show single queues. */
public final class Advice {
    private Advice() {}

    /** Returns the advice for a single queue. */
    public static String of(QueueSafety safety) {
        return of(safety, safety.reason());
    }

    public static String of(QueueSafety safety, SafetyReason reason) {
        ReplicaView leader = safety.leader();
        String fallback = of(reason, safety.cluster());
        return switch (reason) {
            case NO_LEADER ->
                leader != null && Set.of(Effect.FAILS_OVER, Effect.NACKS).contains(safety.effectOfLosing(leader.node()))
                        ? "Wait a moment: a mirror in sync takes over."
                        : safety.cluster().down().stream()
                                .filter(node -> node.equals(safety.queue().leader()))
                                .findFirst()
                                .map(node -> "Start " + node + ".")
                                .orElse(fallback);
            case LEADER_BROKEN ->
                leader == null || leader.reason() == null ? fallback : "Its node says: " + leader.reason() + ".";
            case NO_POLICY ->
                safety.queue().policy() == null
                        ? "No policy matches. Mirror it with a policy."
                        : "Policy " + safety.queue().policy() + " does not mirror it. Add ha-mode there.";
            case MESSAGES_AWAY -> SafetyAdvice.forMessagesOn(safety.messagesOn());
            case MIRRORS_AWAY, NOT_SYNCHRONISED, SYNCING -> mirrorAdvice(safety);
            default -> fallback;
        };
    }

    /** Returns the general advice for a reason, independent of any particular queue. */
    public static String of(SafetyReason reason, ClusterState cluster) {
        return new SafetyAdvice(cluster.down(), cluster.paused(), cluster.alarmed(), cluster.brokenLinks())
                .nextStep(reason);
    }

    private static String mirrorAdvice(QueueSafety safety) {
        for (ReplicaView mirror : safety.mirrors()) {
            String reason = mirror.reason();
            String node = mirror.node();
            switch (mirror.state()) {
                case ReplicaView.State.SYNCING:
                    return "Nothing to do: " + node + " is synchronising"
                            + (reason == null ? "." : "; " + reason + ".");
                case ReplicaView.State.PAUSED:
                    return "Synchronising " + node + " is paused" + (reason == null ? "." : ": " + reason + ".");
                case ReplicaView.State.LAGGING:
                    return node + " responds slowly" + (reason == null ? "." : ": " + reason + ".");
                case ReplicaView.State.NOT_SYNCHRONISED:
                    return safety.reason() == SafetyReason.SYNCING
                            ? "Wait for a mirror to be in sync."
                            : "Synchronise it: ha-sync-mode is manual, or its synchronisation was cancelled.";
                case ReplicaView.State.BROKEN:
                    return "The replica on " + node + " is broken" + (reason == null ? "." : ": " + reason + ".");
                case ReplicaView.State.DOWN:
                    return "Start " + node + "; only the difference is copied.";
                default:
                    break;
            }
        }
        return of(safety.reason(), safety.cluster());
    }
}
