package io.leveret.node.metrics.prometheus;

import io.leveret.model.problem.ObjectType;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemSeverity;
import io.leveret.model.view.DiagnosisKind;
import io.leveret.node.control.problems.PassiveProblems;
import io.leveret.node.control.problems.ReplicaProblems;
import io.leveret.node.control.problems.SocketProblems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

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
                        "leveretctl problems" has the evidence. See docs/%s.
            """;

    /** Conditions that take precedence over the list, because they have more labels, or need no running broker. */
    private static final Map<String, String> PREFERRED = Map.ofEntries(
            Map.entry("LeveretNodePaused", "leveret_node_paused == 1"),
            Map.entry("LeveretDiskHanging", "leveret_disk_hanging == 1"),
            Map.entry("LeveretMemoryAlarm", "rabbitmq_alarms_memory_used_watermark == 1"),
            Map.entry("LeveretDiskAlarm", "rabbitmq_alarms_free_disk_space_watermark == 1"),
            Map.entry("LeveretAuthBackendDown", "leveret_auth_backend_up == 0"),
            Map.entry("LeveretReplicasFaulty", "leveret_replicas_faulty > 0"),
            Map.entry("LeveretMessagesSetAside", "leveret_messages_set_aside > 0"),
            Map.entry("LeveretReplicationLinkDown", "leveret_standby_link_down == 1"),
            Map.entry("LeveretReplicationLag", "count without () (leveret_standby_lag_seconds > %d)".formatted(PassiveProblems.MAX_LAG.toSeconds())),
            Map.entry("LeveretCopyNotComplete", "count without () (leveret_standby_complete == 0)"),
            Map.entry("LeveretCommitsStalled", "count without () (leveret_queue_commit_stall_seconds > %d)".formatted(ReplicaProblems.MAX_COMMIT_STALL.toSeconds())),
            Map.entry("LeveretSocketsRunningOut", "rabbitmq_process_open_tcp_sockets / rabbitmq_process_max_tcp_sockets > " + SocketProblems.MAX_USAGE),
            Map.entry("LeveretBridgeDown", "(leveret_bridges_down > 0 or leveret_cluster_bridges_invalid > 0)"),
            Map.entry("LeveretBridgeBlocked", "leveret_bridges_blocked > 0"));

    /** Conditions that apply unless the list has the problem. If that can be silenced, only for nodes without a list. */
    private static final Map<String, String> FALLBACKS = Map.of(
            "LeveretNodeDown",
            "max by (namespace, job) (leveret_cluster_nodes - leveret_cluster_nodes_up) > 0",
            "LeveretQueuesLeaderless",
            "max by (namespace, job) (leveret_cluster_queues_leaderless) > 0",
            "LeveretQueuesIncomplete",
            "max by (namespace, job) (leveret_cluster_queues_incomplete) > 0",
            "LeveretMirrorsOutOfSync",
            "leveret_queue_mirrors - leveret_queue_mirrors_in_sync > 0",
            "LeveretQueuesPaused",
            "sum by (namespace, job) (leveret_queue_paused" + WITHOUT_LIST + ") > 0",
            "LeveretMessagesLost",
            "count by (namespace, job) (increase(leveret_messages_discarded_total{reason=~\"queue_lost|corrupt\"}[15m]) > 0"
                    + WITHOUT_LIST + ")",
            "LeveretMessagesDiscarded",
            "count without () (rate(leveret_messages_discarded_total{reason!~\"unroutable|queue_auto_deleted\"}[5m]) > 0"
                    + WITHOUT_LIST + ")",
            "LeveretUnroutableDropped",
            "count without () (rate(rabbitmq_global_messages_unroutable_dropped_total{protocol!~\"mqtt.*\"}[5m]) > 0"
                    + WITHOUT_LIST + ")");

    private AlertRules() {}

    static String generate() {
        StringBuilder rules = new StringBuilder();
        for (ProblemKind kind : ProblemKind.values()) {
            if (kind.alert() == null) {
                continue;
            }
            // Two rules, because an alert that changed its severity would resolve, and then be pending again.
            if (kind.mayBeLower() && kind.severity() == ProblemSeverity.CRITICAL) {
                rules.append(rule(kind, ProblemSeverity.WARNING, withOtherMetrics(kind)));
                rules.append(rule(kind, ProblemSeverity.CRITICAL, List.of(fromList(kind, ",severity=\"critical\""))));
            } else {
                rules.append(rule(kind, kind.severity(), withOtherMetrics(kind)));
            }
        }
        return rules.toString();
    }

    private static List<String> withOtherMetrics(ProblemKind kind) {
        String name = kind.alert().name();
        List<String> conditions = new ArrayList<>();
        if (PREFERRED.containsKey(name)) {
            conditions.add(PREFERRED.get(name));
        }
        conditions.add(fromList(kind, kind.mayBeLower() ? ",severity!=\"info\"" : ""));
        DiagnosisKind diagnosis = kind.silence();
        if (FALLBACKS.containsKey(name)) {
            conditions.add(FALLBACKS.get(name));
        } else if (diagnosis != null && diagnosis.word().equals(kind.word())) {
            conditions.add("sum by (namespace, job) (leveret_queues_diagnosed{kind=\"%s\"}%s) > 0"
                    .formatted(diagnosis.word(), WITHOUT_LIST));
        }
        return conditions;
    }

    private static String fromList(ProblemKind kind, String matchers) {
        // A node that is cut off from the majority sees everything as down, although the others may be serving.
        String symptoms = kind.scope() == ObjectType.QUEUE && kind.silence() == null ? ",cause!=\"no_majority\"" : "";
        String majority = kind == ProblemKind.NO_MAJORITY ? " unless on (namespace, job) leveret_node_paused == 0" : "";
        return "max %s (leveret_problems{kind=\"%s\"%s}) > 0%s"
                .formatted(
                        ProblemSeries.isPerNode(kind) ? "without (kind, severity)" : "by (namespace, job, cause)",
                        kind.word(),
                        matchers + symptoms,
                        majority);
    }

    private static String rule(ProblemKind kind, ProblemSeverity severity, List<String> conditions) {
        boolean isPerNode = ProblemSeries.isPerNode(kind);
        String or = "\n          or on (" + (isPerNode ? "job, instance" : "namespace, job") + ") ";
        String summary = isPerNode
                ? kind.title(1, "{{ $labels.instance }}")
                : "{{ $labels.job }}: " + kind.title(999, "").replace("999", "{{ $value }}");
        return RULE.formatted(
                kind.alert().name(),
                String.join(or, conditions),
                format(kind.alert().delay()),
                severity.word(),
                kind.word(),
                summary,
                kind.nextStep(),
                kind.manual());
    }

    private static String format(Duration delay) {
        return delay.toSecondsPart() == 0 ? delay.toMinutes() + "m" : delay.toSeconds() + "s";
    }
}
