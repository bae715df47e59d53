package io.leveret.model.problem;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.stream.Stream;

/**
 * The problems of a cluster, as far as the caller may see them.
 *
 * @param problems the problems, worst first, with symptoms beneath their causes
 * @param unknownNodes the nodes that count as running but are not fully covered, because they did not respond or run a
 *     release before 1.4.0
 * @param silences the number of active silences, each of which may hide a problem
 */
public record ProblemList(
        List<Problem> problems,
        @JsonProperty("unknown_nodes") List<String> unknownNodes,
        int silences) {

    /** Returns every problem, each cause followed by its symptoms. */
    public Stream<Problem> flatten() {
        return problems.stream().flatMap(problem -> Stream.concat(Stream.of(problem), problem.symptoms().stream()));
    }

    /** Returns the severity of the worst problem, or {@code INFO} if there is none. */
    public ProblemSeverity worst() {
        return problems.stream().map(Problem::level).min(Enum::compareTo).orElse(ProblemSeverity.INFO);
    }

    @JsonIgnore
    public boolean isComplete() {
        return unknownNodes.isEmpty();
    }

    /** Whether the list is complete, and has nothing worse than notes. */
    @JsonIgnore
    public boolean isHealthy() {
        return isComplete() && worst() == ProblemSeverity.INFO;
    }
}
