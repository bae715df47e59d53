package io.leveret.node.metrics.prometheus;

import io.leveret.model.problem.ObjectType;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemSeverity;
import io.leveret.model.view.DiagnosisKind;
import io.leveret.node.control.problems.PassiveProblems;
import io.leveret.node.control.problems.ReplicaProblems;
import io.leveret.node.control.problems.SocketProblems;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Generates the Prometheus rules of the serious kinds of problem. */
final class AlertRules {
    private static final String WITHOUT_LIST = " unless on (job, instance) leveret_problems_unknown_nodes";
    private static final String RULE = """

                  - alert: %s
                    expr: >-
                      %s
                    for: %s
                    labels: {severity: %s, problem: %s}
                    annotations:
                      summary: "%s"
                      description: >-
                        %s
                        %s See docs/%s.
            """;

    private static final String UNLESS_WITNESS =
            " unless on (job, instance) leveret_problems{kind=\"witness_alarm\"} > 0";

    /**
     * The conditions of release 1.3.0. They take precedence over the list, so that these alerts keep their labels and do
     * not restart when their cause changes. Most also need no running broker.
     */
    private static final Map<ProblemKind, Released> RELEASED = Map.ofEntries(
            released(
                    ProblemKind.NODE_DOWN,
                    "max by (namespace, job) (leveret_cluster_nodes - leveret_cluster_nodes_up) > 0"),
            released(ProblemKind.QUEUE_DOWN, "max by (namespace, job) (leveret_cluster_queues_leaderless) > 0"),
            released(ProblemKind.QUEUE_INCOMPLETE, "max by (namespace, job) (leveret_cluster_queues_incomplete) > 0"),
            released(
                    ProblemKind.QUEUE_PAUSED,
                    "sum by (namespace, job) (leveret_queue_paused) > 0 unless on (namespace, job) leveret_cluster_queues_paused == 0"),
            released(ProblemKind.DISK_HANGING, "leveret_disk_hanging == 1"),
            released(ProblemKind.MEMORY_ALARM, "rabbitmq_alarms_memory_used_watermark == 1" + UNLESS_WITNESS),
            released(ProblemKind.DISK_ALARM, "rabbitmq_alarms_free_disk_space_watermark == 1" + UNLESS_WITNESS),
            released(ProblemKind.AUTH_BACKEND_DOWN, "leveret_auth_backend_up == 0"),
            released(ProblemKind.MESSAGES_SET_ASIDE, "leveret_messages_set_aside > 0"),
            released(
                    ProblemKind.SOCKETS_RUNNING_OUT,
                    "rabbitmq_process_open_tcp_sockets / rabbitmq_process_max_tcp_sockets > "
                            + SocketProblems.MAX_USAGE),
            released(
                    ProblemKind.NODE_PAUSED,
                    "leveret_node_paused == 1",
                    "{instance} has no majority and refuses clients"),
            released(
                    ProblemKind.MIRRORS_NOT_SYNCHRONISED,
                    "leveret_queue_mirrors - leveret_queue_mirrors_in_sync > 0",
                    "{{ $value }} mirrors of queues on {instance} are not in sync"),
            released(
                    ProblemKind.COMMITS_STALLED,
                    "leveret_queue_commit_stall_seconds > " + ReplicaProblems.MAX_COMMIT_STALL.toSeconds(),
                    "A queue on {instance} confirms nothing"),
            released(
                    ProblemKind.REPLICA_FAULTY,
                    "leveret_replicas_faulty > 0",
                    "{{ $value }} replicas on {instance} are broken or have lost messages"),
            released(
                    ProblemKind.DISCARDING,
                    "rate(leveret_messages_discarded_total{reason!~\"unroutable|queue_auto_deleted\"}[5m]) > 0"
                            + " unless on (job, instance, reason) leveret_cluster_objects_discarding == 0",
                    "Queues on {instance} keep discarding messages ({reason})"),
            released(
                    ProblemKind.UNROUTABLE,
                    "rate(rabbitmq_global_messages_unroutable_dropped_total{protocol!~\"mqtt.*\"}[5m]) > 0"
                            + " unless on (job, instance) leveret_cluster_objects_discarding{reason=\"unroutable\"} == 0",
                    "Clients of {instance} publish messages that reach no queue"),
            released(
                    ProblemKind.PASSIVE_LINK_DOWN,
                    "leveret_standby_link_down == 1",
                    "The passive vhost {vhost} of {job} does not replicate"),
            released(
                    ProblemKind.PASSIVE_LAG,
                    "leveret_standby_lag_seconds > " + PassiveProblems.MAX_LAG.toSeconds(),
                    "The passive vhost {vhost} of {job} lags by {{ $value }} seconds"),
            released(
                    ProblemKind.PASSIVE_INCOMPLETE,
                    "leveret_standby_complete == 0",
                    "The passive vhost {vhost} of {job} still lacks the backlog"),
            released(
                    ProblemKind.BRIDGE_DOWN,
                    "(leveret_bridges_down > 0 or leveret_cluster_bridges_invalid > 0)",
                    "{{ $value }} shovels, federation links or migration bridges are down on {instance}"),
            released(
                    ProblemKind.BRIDGE_BLOCKED,
                    "leveret_bridges_blocked > 0",
                    "{{ $value }} bridges of kind {kind} on {instance} cannot deliver"));

    /** @param summary replaces the kind's title in the alerts of this condition, with labels in single braces */
    private record Released(String condition, @Nullable String summary) {}

    private AlertRules() {}

    private static Map.Entry<ProblemKind, Released> released(ProblemKind kind, String condition) {
        return released(kind, condition, null);
    }

    private static Map.Entry<ProblemKind, Released> released(
            ProblemKind kind, String condition, @Nullable String summary) {
        return Map.entry(kind, new Released(condition, summary));
    }

    static String generate() {
        StringBuilder rules = new StringBuilder();
        for (ProblemKind kind : ProblemKind.values()) {
            if (kind.alert() == null) {
                continue;
            }
            boolean hasTwoLevels = kind.mayBeLower() && kind.severity() == ProblemSeverity.CRITICAL;
            rules.append(rule(kind, hasTwoLevels ? ProblemSeverity.WARNING : kind.severity(), withOtherMetrics(kind)));
            // A second rule, because an alert that changed its severity would resolve, and then be pending again.
            // Messages that are set aside have LeveretCopySetAside for that.
            if (hasTwoLevels && kind != ProblemKind.MESSAGES_SET_ASIDE) {
                rules.append(rule(kind, ProblemSeverity.CRITICAL, List.of(fromList(kind, ",severity=\"critical\""))));
            }
        }
        return rules.toString();
    }

    private static List<String> withOtherMetrics(ProblemKind kind) {
        String listed = fromList(kind, kind.mayBeLower() ? ",severity!=\"info\"" : "");
        DiagnosisKind diagnosis = kind.silence();
        if (RELEASED.containsKey(kind)) {
            return List.of(RELEASED.get(kind).condition, listed);
        } else if (kind == ProblemKind.MESSAGES_LOST) {
            return List.of(
                    listed,
                    "count by (namespace, job) (increase(leveret_messages_discarded_total{reason=~\"queue_lost|corrupt\"}[15m]) > 0%s)"
                            .formatted(WITHOUT_LIST));
        } else if (diagnosis != null && diagnosis.word().equals(kind.word())) {
            return List.of(
                    listed,
                    "sum by (namespace, job) (leveret_queues_diagnosed{kind=\"%s\"}%s) > 0"
                            .formatted(diagnosis.word(), WITHOUT_LIST));
        }
        return List.of(listed);
    }

    private static String fromList(ProblemKind kind, String matchers) {
        // A node that is cut off from the majority sees everything as down, although the others may be serving.
        String symptoms = kind.scope() == ObjectType.QUEUE && kind.silence() == null ? ",cause!=\"no_majority\"" : "";
        String majority = kind == ProblemKind.NO_MAJORITY ? " unless on (namespace, job) leveret_node_paused == 0" : "";
        String grouping = RELEASED.containsKey(kind) ? "by (namespace, job)" : "by (namespace, job, cause)";
        return "max %s (leveret_problems{kind=\"%s\"%s}) > 0%s"
                .formatted(
                        ProblemSeries.isPerNode(kind) ? "without (kind, severity, cause)" : grouping,
                        kind.word(),
                        matchers + symptoms,
                        majority);
    }

    private static String rule(ProblemKind kind, ProblemSeverity severity, List<String> conditions) {
        String or = "\n          or on (" + (ProblemSeries.isPerNode(kind) ? "job, instance" : "namespace, job") + ") ";
        return RULE.formatted(
                kind.alert().name(),
                String.join(or, conditions),
                format(kind.alert().delay()),
                severity.word(),
                kind.word(),
                summary(kind).replaceAll("\\{(\\w+)}", "{{ \\$labels.$1 }}"),
                kind.nextStep(),
                evidence(kind),
                kind.manual());
    }

    private static String summary(ProblemKind kind) {
        if (ProblemSeries.isPerNode(kind)) {
            return kind.title(1, "{instance}");
        }
        String title = "{job}: " + kind.title(999, "").replace("999", "{{ $value }}");
        Released released = RELEASED.get(kind);
        return released == null || released.summary == null
                ? title
                : "{{ if $labels.instance }}" + released.summary + "{{ else }}" + title + "{{ end }}";
    }

    /** Three conditions of release 1.3.0 also fire for what the list has as a note, or omits. */
    private static String evidence(ProblemKind kind) {
        return switch (kind) {
            case DISCARDING, UNROUTABLE ->
                "\"leveretctl problems --severity info\" and /metrics/detailed?family=outcome_metrics have the evidence.";
            case QUEUE_PAUSED -> "\"leveretctl list_queues name state\" names the queues.";
            default -> "\"leveretctl problems\" has the evidence.";
        };
    }

    private static String format(Duration delay) {
        return delay.toSecondsPart() == 0 ? delay.toMinutes() + "m" : delay.toSeconds() + "s";
    }
}
