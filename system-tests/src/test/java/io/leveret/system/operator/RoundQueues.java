package io.leveret.system.operator;

import io.leveret.system.harness.ControlApi;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The queues of an {@link OperatorRound}. Each node leads one of each kind, whose name is {@code kind.seed.node}. */
final class RoundQueues {
    enum Kind {
        /** Mirrored on all nodes. */
        AUTO("'ha-mode':'all','ha-sync-mode':'automatic'"),
        /** The same, and the only kind that has consumers during the fault. */
        BUSY("'ha-mode':'all','ha-sync-mode':'automatic'"),
        TWO("'ha-mode':'exactly','ha-params':2,'ha-sync-mode':'automatic'"),
        /** Its mirrors lack the messages from before the policy. */
        MANUAL("'ha-mode':'all','ha-sync-mode':'manual'"),
        /** The same, and such a mirror may not lead. */
        SYNCED("'ha-mode':'all','ha-sync-mode':'manual','ha-promote-on-failure':'when-synced'"),
        QUORUM(""),
        /** Not mirrored. */
        PLAIN(""),
        /** Not mirrored, and missing until a fault declares it. */
        LATE("");

        private final String policy;

        Kind(String policy) {
            this.policy = policy;
        }

        static Kind of(String queue) {
            return valueOf(queue.substring(0, queue.indexOf('.')).toUpperCase(Locale.ROOT));
        }

        /** How many mirrors get in sync without an operator. */
        int mirrorsInSync() {
            return switch (this) {
                case AUTO, BUSY, QUORUM -> 2;
                case TWO -> 1;
                default -> 0;
            };
        }

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final ControlApi api;
    private final long seed;

    RoundQueues(ControlApi api, long seed) {
        this.api = api;
        this.seed = seed;
    }

    String name(Kind kind, int node) {
        return kind.word() + "." + seed + "." + node;
    }

    List<String> names(Kind... kinds) {
        return Stream.of(kinds)
                .flatMap(kind -> Machines.NODES.stream().map(node -> name(kind, node)))
                .toList();
    }

    List<String> all() {
        return names(Kind.values());
    }

    /** The node that leads the queue at first. */
    static int home(String queue) {
        return Integer.parseInt(queue.substring(queue.lastIndexOf('.') + 1));
    }

    void declare(int node, String queue) throws IOException, InterruptedException {
        String arguments = Kind.of(queue) == Kind.QUORUM ? "'x-queue-type':'quorum'" : "";
        api.send(
                node,
                "PUT",
                "/queues/%2F/" + queue,
                "{'durable':true,'auto_delete':false,'arguments':{" + arguments + "}}");
    }

    void setPolicies() throws IOException, InterruptedException {
        for (Kind kind : Kind.values()) {
            if (!kind.policy.isEmpty()) {
                api.send(
                        1,
                        "PUT",
                        "/policies/%2F/" + kind.word(),
                        "{'pattern':'^%s[.]%d[.]','apply-to':'queues','definition':{%s}}"
                                .formatted(kind.word(), seed, kind.policy));
            }
        }
    }
}
