package io.leveret.model.problem;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One kind of problem, with all objects that have it for the same cause. See docs/reference/problems.md.
 *
 * @param kind one of {@link ProblemKind}; later releases may add kinds
 * @param severity {@code critical}, {@code warning} or {@code info}: that of the worst object or symptom
 * @param title a short sentence without a full stop, which may contain an object's name
 * @param since when the problem began for the first object, in milliseconds since the epoch; absent if unknown
 * @param count the number of affected objects, including those that are not listed
 * @param objects the affected objects, worst first, up to the requested limit
 * @param evidence what was observed of the worst object
 * @param nextStep what to do; it has a command only if that is the same for all objects
 * @param symptoms the problems that this one causes, worst first; they have no symptoms of their own
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Problem(
        String kind,
        String severity,
        String title,
        @Nullable Long since,
        long count,
        List<AffectedObject> objects,
        String evidence,
        @JsonProperty("next_step") NextStep nextStep,
        List<Problem> symptoms) {

    public ProblemSeverity level() {
        return ProblemSeverity.orWarning(severity);
    }

    public boolean hasKind(ProblemKind other) {
        return kind.equals(other.word());
    }
}
