package io.leveret.model.problem;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An object that has a problem.
 *
 * @param type {@code cluster}, {@code node}, {@code link}, {@code vhost}, {@code queue}, {@code deleted_queue},
 *     {@code exchange} or {@code bridge}; later releases may add types
 * @param vhost the object's vhost; absent if it has none
 * @param name the object's name
 * @param severity {@code critical}, {@code warning} or {@code info}
 * @param reason a word that narrows the kind, such as the reason of a discard or of a safety verdict; may be absent
 * @param since when the problem began, in milliseconds since the epoch; absent if unknown
 * @param weight ranks the objects of a problem, the highest first; usually a number of messages
 * @param evidence what was observed, as sentences that may contain names chosen by clients
 * @param nextStep what to do about this object
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AffectedObject(
        String type,
        @Nullable String vhost,
        String name,
        String severity,
        @Nullable String reason,
        @Nullable Long since,
        long weight,
        String evidence,
        @JsonProperty("next_step") NextStep nextStep) {
    public static final Comparator<AffectedObject> WORST_FIRST = Comparator.comparing(AffectedObject::level)
            .thenComparing(Comparator.comparingLong(AffectedObject::weight).reversed())
            .thenComparing(object -> Objects.requireNonNullElse(object.vhost, ""))
            .thenComparing(AffectedObject::name)
            .thenComparing(AffectedObject::evidence);

    public ProblemSeverity level() {
        return ProblemSeverity.orWarning(severity);
    }

    public boolean hasType(ObjectType other) {
        return type.equals(other.word());
    }
}
