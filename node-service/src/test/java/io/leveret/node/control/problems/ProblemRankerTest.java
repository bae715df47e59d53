package io.leveret.node.control.problems;

import static io.leveret.model.problem.ProblemKind.BRIDGE_DOWN;
import static io.leveret.model.problem.ProblemKind.DEAD_LETTERS_BLOCKED;
import static io.leveret.model.problem.ProblemKind.NODE_DOWN;
import static io.leveret.model.problem.ProblemKind.NO_CONSUMER;
import static io.leveret.model.problem.ProblemKind.QUEUE_DOWN;
import static io.leveret.model.problem.ProblemKind.QUEUE_NOT_MIRRORED;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.ObjectType;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ProblemRankerTest {
    private static final Finding DEAD_NODE = Finding.ofNode(NODE_DOWN, new NodeName("rabbit2@host"), "It is gone.");

    @Test
    void theQueuesOfAllNodesAreOneEntryOfBoundedSize() {
        List<FindingGroup> groups = new ArrayList<>();
        for (int node = 0; node < 2; node++) {
            groups.addAll(FindingGroup.of(
                    IntStream.range(node * 25_000, (node + 1) * 25_000)
                            .mapToObj(i -> queue(NO_CONSUMER, "q" + i).weight(i).since(1_000L + i))
                            .toList(),
                    ProblemQuery.ALL));
        }

        Problem problem =
                ProblemRanker.rank(groups, ProblemQuery.ALL.withLimit(2)).get(0);

        assertThat(groups).allMatch(group -> group.objects().size() == FindingGroup.MIN_OBJECTS);
        assertThat(problem.title()).isEqualTo("50,000 queues have no consumer");
        assertThat(problem.objects()).extracting(AffectedObject::name).containsExactly("q49999", "q49998");
        assertThat(problem.since()).isEqualTo(1_000);
    }

    @Test
    void anObjectThatTwoNodesReportCountsOnce() {
        List<FindingGroup> groups =
                new ArrayList<>(FindingGroup.of(List.of(queue(NO_CONSUMER, "q")), ProblemQuery.ALL));
        groups.addAll(FindingGroup.of(List.of(queue(NO_CONSUMER, "q").weight(5)), ProblemQuery.ALL));

        Problem problem = ProblemRanker.rank(groups, ProblemQuery.ALL).get(0);

        assertThat(problem.title()).isEqualTo("Queue q has no consumer");
        assertThat(problem.objects()).extracting(AffectedObject::weight).containsExactly(5L);
    }

    @Test
    void symptomsFollowTheChainOfCausesAndRaiseItsSeverity() {
        List<Problem> problems = rank(
                ProblemQuery.ALL,
                queue(QUEUE_NOT_MIRRORED, "plain"),
                queue(NO_CONSUMER, "idle"),
                queue(DEAD_LETTERS_BLOCKED, "source").causedBy(QUEUE_DOWN),
                queue(QUEUE_DOWN, "target").causedBy(NODE_DOWN),
                DEAD_NODE);

        assertThat(problems)
                .extracting(Problem::kind)
                .containsExactly("node_down", "no_consumer", "queue_not_mirrored");
        assertThat(problems.get(0).severity()).isEqualTo("critical");
        assertThat(problems.get(0).symptoms())
                .extracting(Problem::kind)
                .containsExactly("queue_down", "dead_letters_blocked");
    }

    @Test
    void aFindingIsNeverLostToAMissingOrCircularCause() {
        assertThat(rank(
                        ProblemQuery.ALL,
                        queue(QUEUE_DOWN, "a").causedBy(NODE_DOWN),
                        queue(NO_CONSUMER, "b").causedBy(DEAD_LETTERS_BLOCKED),
                        queue(DEAD_LETTERS_BLOCKED, "c").causedBy(NO_CONSUMER)))
                .extracting(Problem::kind)
                .containsExactlyInAnyOrder("queue_down", "no_consumer", "dead_letters_blocked");
    }

    @Test
    void aUserSeesNoTraceOfOtherVhostsOrOfKindsBeyondItsTags() {
        List<Problem> problems = rank(
                ProblemQuery.ALL.visibleTo(Set.of("mine"), List.of("management")),
                DEAD_NODE,
                queue(QUEUE_DOWN, "foreign").causedBy(NODE_DOWN),
                Finding.of(BRIDGE_DOWN, ObjectType.BRIDGE, "mine", "shovel", ""));

        assertThat(problems).isEqualTo(rank(ProblemQuery.ALL, DEAD_NODE));
    }

    @Test
    void aSelectedSymptomIsListedWithItsCause() {
        List<Problem> problems = rank(
                new ProblemQuery(null, null, Set.of("queue_down"), null, 1),
                DEAD_NODE,
                queue(QUEUE_DOWN, "a").causedBy(NODE_DOWN),
                queue(DEAD_LETTERS_BLOCKED, "b").causedBy(NODE_DOWN),
                queue(NO_CONSUMER, "c"));

        assertThat(problems).extracting(Problem::kind).containsExactly("node_down");
        assertThat(problems.get(0).symptoms()).extracting(Problem::kind).containsExactly("queue_down");
    }

    @Test
    void anEntryHasNoCommandThatFixesOnlyOneOfItsObjects() {
        Finding first = queue(NO_CONSUMER, "a").nextStep(NextStep.run("Purge it.", "purge_queue", "a"));
        Finding second = queue(NO_CONSUMER, "b").nextStep(NextStep.run("Purge it.", "purge_queue", "b"));

        assertThat(rank(ProblemQuery.ALL, first).get(0).nextStep().command()).isEqualTo("leveretctl purge_queue a");
        assertThat(rank(ProblemQuery.ALL, first, second).get(0).nextStep()).isEqualTo(NextStep.of("Purge it."));
    }

    @Test
    void anObjectBeyondTheListedOnesAlsoRemovesTheCommand() {
        Finding[] findings = IntStream.rangeClosed(0, FindingGroup.MIN_OBJECTS)
                .mapToObj(i -> queue(NO_CONSUMER, "q" + i)
                        .weight(i)
                        .nextStep(NextStep.run("Close it.", "close_connection", i == 0 ? "rare" : "common")))
                .toArray(Finding[]::new);

        assertThat(rank(ProblemQuery.ALL, findings).get(0).nextStep()).isEqualTo(NextStep.of("Close it."));
    }

    private static Finding queue(ProblemKind kind, String name) {
        return Finding.ofQueue(kind, QueueName.of("/", name), "Evidence.");
    }

    private static List<Problem> rank(ProblemQuery query, Finding... findings) {
        return ProblemRanker.rank(FindingGroup.of(List.of(findings), query), query);
    }
}
