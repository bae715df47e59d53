package io.leveret.node.control.problems;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.control.LeaderSkew;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemQuery;
import io.leveret.model.problem.SafetyAdvice;
import io.leveret.model.view.SafetyReason;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.safety.QueueCondition;
import io.leveret.node.cluster.safety.QueueSafetyClassifier;
import io.leveret.node.cluster.safety.QueueSafetyClassifier.LeaderState;
import io.leveret.node.cluster.safety.SafetyAnalysis;
import io.leveret.node.control.problems.NodeStates.Absence;
import io.leveret.node.control.problems.NodeStates.State;
import io.leveret.node.control.view.SyncProgress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the safety verdict of each queue into at most one finding, beneath the node or link that causes it.
 * Deterministic. Not thread-safe.
 */
final class QueueProblems {
    private final NodeStates states;
    private final Map<QueueName, LeaderReport> reports = new HashMap<>();
    private final QueueSafetyClassifier classifier;
    private final Map<Object, Assessment> assessments = new HashMap<>();
    private final Map<LeaderSkew.Placement, Integer> leaderCounts = new HashMap<>();

    /** What all queues of the same {@linkplain QueueCondition#shape shape} have in common. */
    private record Assessment(
            @Nullable ProblemKind kind,
            SafetyReason reason,
            @Nullable ProblemKind cause,
            @Nullable Long since,
            String evidence,
            NextStep nextStep) {}

    private QueueProblems(NodeStates states, Collection<LeaderReport> leaders) {
        this.states = states;
        this.classifier =
                new QueueSafetyClassifier(states.image(), states.connectivity(), states.voters(), states.hasMajority());
        leaders.forEach(report -> reports.put(QueueName.of(report.vhost(), report.name()), report));
    }

    static List<Finding> find(NodeStates states, Collection<LeaderReport> leaders, ProblemQuery query) {
        QueueProblems problems = new QueueProblems(states, leaders);
        SafetyAnalysis analysis = new SafetyAnalysis(states.image());
        List<Finding> findings = new ArrayList<>();
        for (QueuePlacement placement : states.image().placements().values()) {
            if (query.includesVhost(placement.queue().vhost().value())) {
                QueueCondition queue = analysis.conditionOf(placement);
                problems.countLeader(queue);
                Finding finding = problems.check(queue);
                if (finding != null) {
                    findings.add(finding);
                }
            }
        }
        problems.checkBalance(findings);
        return findings;
    }

    private @Nullable Finding check(QueueCondition queue) {
        QueueName name = queue.placement().queue();
        LeaderReport report = reports.get(name);
        LeaderState leader = report == null ? LeaderState.SERVING : report.state();
        // A mirror that lacks nothing is about to join. Beyond the limit of the reports, assume that it lacks messages.
        boolean isLagging = report == null ? reports.size() >= SyncProgress.MAX_QUEUES : report.behind() > 0;
        Assessment assessment = assessments.computeIfAbsent(
                List.of(queue.shape(), leader, isLagging), key -> assess(queue, leader, isLagging));
        ProblemKind kind = assessment.kind;
        if (kind == null) {
            return null;
        }
        return Finding.ofQueue(kind, name, assessment.evidence + describe(assessment.reason, report))
                .reason(assessment.reason.word())
                .since(assessment.since)
                .weight(report == null ? 0 : Math.max(report.behind(), report.missing()))
                .causedBy(assessment.cause)
                .nextStep(
                        assessment.reason == SafetyReason.NOT_SYNCHRONISED
                                ? NextStep.runOn(
                                        assessment.nextStep.text(), name.vhost().value(), name.value(), "sync_queue")
                                : assessment.nextStep);
    }

    private Assessment assess(QueueCondition queue, LeaderState leader, boolean isLagging) {
        SafetyReason reason = reasonOf(queue, leader);
        List<NodeName> absent = absentNodesBehind(queue, reason);
        Absence absence = absent.isEmpty() || !states.hasMajority()
                ? null
                : states.absences().get(absent.get(0));
        ProblemKind cause = causeOf(queue, reason, absence);
        ProblemKind kind = kindOf(queue, reason, cause != null, isLagging);
        String evidence = "It has " + SafetyAdvice.finding(reason) + ".";
        boolean isMinor = kind == null || kind == ProblemKind.QUEUE_WITHOUT_SPARE;
        if (isMinor && queue.hasUnsynchronisedMirror() && !queue.endsWithClients()) {
            boolean needsSync = QueueSafetyClassifier.needsSync(queue, leader);
            kind = needsSync ? ProblemKind.MIRRORS_NOT_SYNCHRONISED : ProblemKind.MIRRORS_SYNCING;
            reason = needsSync ? SafetyReason.NOT_SYNCHRONISED : SafetyReason.SYNCING;
            evidence = "Not all of its mirrors are in sync.";
        }
        if (cause == null && reason == SafetyReason.SYNCING && isLagging) {
            cause = states.alarms().get(queue.placement().leader()); // an alarm there holds synchronisation up
        }
        String step = states.adviceAbout(absent).nextStep(reason);
        if (reason == SafetyReason.MESSAGES_AWAY) {
            List<String> nodes = names(queue.nodesWithMissingMessages());
            evidence = "Older messages may exist only on " + String.join(" and ", nodes) + ".";
            step = SafetyAdvice.forMessagesOn(nodes);
        } else if (reason == SafetyReason.LEADER_PAUSED && cause == ProblemKind.DISK_HANGING) {
            evidence = "The disk of its leader is not responding.";
            step = "Check the disk of " + absent.get(0) + ".";
        } else if (queue.placement().isStuckLeaderless()) {
            evidence = "It has no leader, and no complete replica can return.";
            step = "Start the nodes of its other replicas, or delete the queue and declare it again.";
        }
        Long since = absence != null && reason.verdict().isOutage() ? absence.since() : null;
        return new Assessment(kind, reason, cause, since, evidence, NextStep.of(step));
    }

    /** Adds what the metadata does not record to the classifier's reason: a leader on a paused or silent node. */
    private SafetyReason reasonOf(QueueCondition queue, LeaderState leader) {
        SafetyReason reason = classifier.classify(queue, leader).knownReason();
        NodeName node = queue.placement().leader();
        Absence absence = node == null ? null : states.absences().get(node);
        if (absence == null || !states.hasMajority()) {
            return reason;
        } else if (absence.state() != State.SILENT) {
            return SafetyReason.LEADER_PAUSED;
        }
        return reason.verdict().isOutage() ? reason : SafetyReason.NODE_SILENT;
    }

    /** Returns the absent nodes that explain the reason, the most relevant first. */
    private List<NodeName> absentNodesBehind(QueueCondition queue, SafetyReason reason) {
        QueuePlacement placement = queue.placement();
        Predicate<NodeName> isRelevant = switch (reason) {
            case LEADER_BROKEN, NO_POLICY -> node -> false;
            case LEADER_PAUSED -> placement::isLedBy;
            case NO_LEADER, MIRRORS_AWAY, NOT_SYNCHRONISED, SYNCING -> placement.nodes()::contains;
            case TOO_FEW_IN_SYNC, NO_SPARE_COPY, NO_MIRROR -> queue::wantsReplicaOn;
            default -> node -> true;
        };
        return Stream.of(
                        queue.nodesWithMissingMessages(),
                        placement.inSync(),
                        placement.nodes(),
                        states.absences().keySet())
                .flatMap(Collection::stream)
                .distinct()
                .filter(isRelevant.and(states.absences()::containsKey))
                .toList();
    }

    private @Nullable ProblemKind causeOf(QueueCondition queue, SafetyReason reason, @Nullable Absence absence) {
        if (reason == SafetyReason.NO_MAJORITY) {
            return ProblemKind.NO_MAJORITY;
        } else if (reason == SafetyReason.LEADER_UNREACHABLE || reason == SafetyReason.LINK_BROKEN) {
            return ProblemKind.LINK_BROKEN;
        } else if (absence != null) {
            return absence.state().kind;
        }
        NodeName leader = queue.placement().leader();
        boolean isCutOff = reason == SafetyReason.TOO_FEW_IN_SYNC
                && leader != null
                && states.connectivity().partitionedFrom(leader).stream().anyMatch(queue::wantsReplicaOn);
        return isCutOff ? ProblemKind.LINK_BROKEN : null;
    }

    private static @Nullable ProblemKind kindOf(
            QueueCondition queue, SafetyReason reason, boolean hasCause, boolean isLagging) {
        if (!reason.verdict().isOutage() && queue.endsWithClients()) {
            return null;
        }
        // A queue is briefly without a mirror in sync after its declaration, or after its leader has moved.
        boolean isSettling = !hasCause && !queue.placement().isOpened();
        return switch (reason) {
            case NO_LEADER, LEADER_BROKEN, NO_MAJORITY, LEADER_PAUSED -> ProblemKind.QUEUE_DOWN;
            case TOO_FEW_IN_SYNC, ALARM, LEADER_UNREACHABLE -> isSettling ? null : ProblemKind.QUEUE_BLOCKED;
            case MESSAGES_AWAY -> ProblemKind.QUEUE_INCOMPLETE;
            case SYNCING -> hasCause || isLagging ? ProblemKind.QUEUE_AT_RISK : ProblemKind.MIRRORS_SYNCING;
            case NO_SPARE_NODE -> hasCause ? ProblemKind.QUEUE_AT_RISK : null;
            case NO_SPARE_COPY, MAJORITY_IN_ZONE, QUORUM_IN_ZONE ->
                hasCause ? ProblemKind.QUEUE_AT_RISK : ProblemKind.QUEUE_WITHOUT_SPARE;
            case NO_MIRROR ->
                queue.isUnprotected() && !isSettling ? ProblemKind.QUEUE_AT_RISK : ProblemKind.QUEUE_NOT_MIRRORED;
            case NO_POLICY -> ProblemKind.QUEUE_NOT_MIRRORED;
            case ONE_NODE, NOT_REPORTED, TEMPORARY, MIRRORED -> null;
            default -> isSettling ? null : ProblemKind.QUEUE_AT_RISK;
        };
    }

    /** Returns what the leader adds to the evidence, with a leading space. */
    private static String describe(SafetyReason reason, @Nullable LeaderReport report) {
        if (report == null) {
            return "";
        } else if (reason == SafetyReason.LEADER_BROKEN) {
            return " Its node says: " + report.detail() + ".";
        } else if (reason == SafetyReason.MESSAGES_AWAY) {
            return report.missing() == 0 ? "" : " It lacks about " + messages(report.missing()) + ".";
        }
        return report.behind() == 0 ? "" : " A mirror lacks " + messages(report.behind()) + ".";
    }

    private static String messages(long count) {
        return String.format(Locale.ROOT, "%,d message%s", count, count == 1 ? "" : "s");
    }

    private void countLeader(QueueCondition queue) {
        NodeName leader = queue.placement().leader();
        if (leader != null && !queue.definition().isExclusive()) {
            boolean hasPolicy = queue.policy().mirroring() != null;
            leaderCounts.merge(
                    new LeaderSkew.Placement(
                            leader.value(), names(queue.placement().inSync()), hasPolicy, 0),
                    1,
                    Integer::sum);
        }
    }

    /** An imbalance is expected while a node is away, and a rebalance could not correct it. */
    private void checkBalance(List<Finding> findings) {
        ClusterImage image = states.image();
        if (!states.absences().isEmpty()
                || !states.connectivity().isFullyConnected()
                || image.nodes().values().stream().anyMatch(ClusterNode::isDraining)) {
            return;
        }
        List<LeaderSkew.Placement> placements = new ArrayList<>();
        leaderCounts.forEach((key, count) ->
                placements.add(new LeaderSkew.Placement(key.leader(), key.inSync(), key.hasMirroringPolicy(), count)));
        LeaderSkew.describe(placements)
                .ifPresent(evidence -> findings.add(Finding.ofCluster(ProblemKind.LEADERS_UNBALANCED, evidence)
                        .nextStep(NextStep.run(
                                ProblemKind.LEADERS_UNBALANCED.nextStep(), "rebalance", "--leaders-only"))));
    }

    private static List<String> names(List<NodeName> nodes) {
        return nodes.stream().map(NodeName::value).toList();
    }
}
