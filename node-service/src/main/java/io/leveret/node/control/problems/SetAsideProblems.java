package io.leveret.node.control.problems;

import io.leveret.model.NodeName;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemSeverity;
import io.leveret.node.broker.diagnosis.DiagnosisFormat;
import io.leveret.node.crosscluster.ReplicationLinks;
import io.leveret.node.setaside.SetAsideQueue;
import io.leveret.node.setaside.SetAsideStore;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** Reports the messages that this node has set aside. Those of a passive vhost may be the last copies. */
public record SetAsideProblems(NodeName node, SetAsideStore store) implements ProblemSource {
    private static final int MAX_NAMED_ENTRIES = 3;

    @Override
    public List<Finding> find() {
        // The listing waits briefly at most. Without one, the hanging or failing disk is the problem.
        List<SetAsideQueue> entries = Objects.requireNonNullElse(store.listWithTimeout(), List.of());
        if (entries.isEmpty()) {
            return List.of();
        }
        boolean hasLastCopies = entries.stream().anyMatch(ReplicationLinks::hasSetAside);
        int omitted = entries.size() - MAX_NAMED_ENTRIES;
        String evidence = entries.stream()
                        .limit(MAX_NAMED_ENTRIES)
                        .map(entry -> entry + ": " + entry.reason() + ".")
                        .collect(Collectors.joining(" "))
                + (omitted > 0 ? " It has messages of " + DiagnosisFormat.count(omitted, "more queue") + "." : "");
        String advice = "List them, then run restore_set_aside ID for what is missing, and discard_set_aside ID for the"
                + " rest. A restore duplicates the messages of a queue that lost nothing."
                + (hasLastCopies
                        ? " Those of a passive vhost may be the last copies, as the other cluster lacks them."
                        : "");
        return List.of(Finding.ofNode(ProblemKind.MESSAGES_SET_ASIDE, node, evidence)
                .severity(hasLastCopies ? ProblemSeverity.CRITICAL : ProblemSeverity.WARNING)
                .since(entries.stream()
                        .map(SetAsideQueue::sinceMillis)
                        .filter(millis -> millis > 0)
                        .findFirst()
                        .orElse(null))
                .weight(entries.stream().mapToLong(SetAsideQueue::messages).sum())
                .nextStep(NextStep.run(advice, "-n", node.value(), "list_set_aside")));
    }
}
