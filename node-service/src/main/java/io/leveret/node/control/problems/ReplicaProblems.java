package io.leveret.node.control.problems;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.ProblemKind;
import io.leveret.node.broker.diagnosis.DiagnosisFormat;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.cluster.replication.ReplicaProblem;
import io.leveret.node.cluster.replication.leader.ReplicationStatus;
import io.leveret.node.control.http.Await;
import io.leveret.node.runtime.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reports this node's replicas that are broken or have lost messages, and its leaders that cannot commit.
 *
 * @param stalledLeaders reads the status of each local leader that has waited for longer than {@link #MAX_COMMIT_STALL}
 */
public record ReplicaProblems(
        MetadataStore store,
        LocalReplicas replicas,
        Supplier<CompletionStage<Map<QueueName, ReplicationStatus>>> stalledLeaders,
        NodeClock clock)
        implements ProblemSource {
    /** Longer than it normally takes to remove a silent mirror from the in-sync set. */
    public static final Duration MAX_COMMIT_STALL = Duration.ofSeconds(15);

    @Override
    public List<Finding> find() {
        List<Finding> findings = new ArrayList<>();
        // A queue whose leader is broken is down, and so are all queues without a majority.
        replicas.failures().stream().filter(fault -> !fault.isDown()).forEach(fault -> findings.add(faulty(fault)));
        if (store.hasMajority()) {
            Await.result(stalledLeaders.get()).forEach((queue, status) -> findings.add(stalled(queue, status)));
        }
        return findings;
    }

    private Finding faulty(ReplicaProblem fault) {
        String evidence = "Its replica on " + store.localNode()
                + (fault.isBroken() ? " is out of service: " : " has lost messages: ") + fault.reason() + ".";
        return Finding.ofQueue(ProblemKind.REPLICA_FAULTY, fault.queue(), evidence)
                .reason(fault.isBroken() ? "broken" : "corrupt")
                .nextStep(nextStep(fault));
    }

    private NextStep nextStep(ReplicaProblem fault) {
        NodeName node = store.localNode();
        QueueName queue = fault.queue();
        if (fault.isBroken()) {
            String advice = "Read the cause in the log of " + node + ". If the node does not rebuild the replica"
                    + " within a few minutes, restart it.";
            return NextStep.run(advice, "-n", node.value(), "log_tail", "--number", "100");
        }
        QueuePlacement placement = store.cluster().placement(queue);
        if (placement != null && !placement.isInSync(node)) {
            String advice = "Check the disk of " + node + ", and restore the messages from the queue's leader.";
            return NextStep.runOn(advice, queue.vhost().value(), queue.value(), "sync_queue");
        }
        return NextStep.of("Check the disk of " + node + ", and start the nodes of the queue's other replicas. If none"
                + " has the messages, publish them again, and restart " + node + " to clear this report.");
    }

    private Finding stalled(QueueName queue, ReplicationStatus status) {
        String mirrors = status.mirrors().stream()
                .filter(mirror -> mirror.unackedEvents() > 0)
                .map(mirror -> mirror.node().value())
                .collect(Collectors.joining(" and "));
        long millis = status.stallTime().toMillis();
        String evidence = "Its leader on " + status.leader() + " has committed nothing for "
                + DiagnosisFormat.duration(millis) + ", with "
                + DiagnosisFormat.count(status.uncommittedEvents(), "event")
                + " waiting." + (mirrors.isEmpty() ? "" : " It lacks acks from " + mirrors + ".");
        return Finding.ofQueue(ProblemKind.COMMITS_STALLED, queue, evidence)
                .since(clock.currentTimeMillis() - millis)
                .weight(status.uncommittedEvents())
                .causedBy(mirrors.isEmpty() ? null : ProblemKind.NODE_DOWN);
    }
}
