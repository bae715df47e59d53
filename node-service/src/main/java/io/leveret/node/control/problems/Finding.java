package io.leveret.node.control.problems;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.ObjectType;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemSeverity;
import org.jspecify.annotations.Nullable;

/**
 * A source's report that one object has one kind of problem. Findings of the same kind for the same object count once,
 * and the worst is shown. Not thread-safe: a source must not change a finding that it has returned.
 */
public final class Finding {
    private static final int MAX_EVIDENCE_LENGTH = 1_000;

    private final ProblemKind kind;
    private final ObjectType type;
    private final @Nullable String vhost;
    private final String name;
    private final String evidence;
    private ProblemSeverity severity;
    private @Nullable String reason;
    private @Nullable Long since;
    private long weight;
    private @Nullable NextStep nextStep;
    private @Nullable ProblemKind cause;

    private Finding(ProblemKind kind, ObjectType type, @Nullable String vhost, String name, String evidence) {
        this.kind = kind;
        this.type = type;
        this.vhost = vhost;
        this.name = name;
        this.evidence = evidence;
        this.severity = kind.severity();
    }

    /**
     * @param vhost null only if every user who may see the kind may also see the name and the evidence
     * @param evidence whole sentences
     */
    public static Finding of(ProblemKind kind, ObjectType type, @Nullable String vhost, String name, String evidence) {
        return new Finding(kind, type, vhost, name, evidence);
    }

    public static Finding ofQueue(ProblemKind kind, QueueName queue, String evidence) {
        return of(kind, ObjectType.QUEUE, queue.vhost().value(), queue.value(), evidence);
    }

    public static Finding ofNode(ProblemKind kind, NodeName node, String evidence) {
        return of(kind, ObjectType.NODE, null, node.value(), evidence);
    }

    public static Finding ofCluster(ProblemKind kind, String evidence) {
        return of(kind, ObjectType.CLUSTER, null, "", evidence);
    }

    /** Sets the severity, which may differ from the kind's only if that {@link ProblemKind#mayBeLower may be lower}. */
    public Finding severity(ProblemSeverity level) {
        if (level != kind.severity() && !(kind.mayBeLower() && kind.severity().isAtLeast(level))) {
            throw new IllegalArgumentException(kind + " cannot have the severity " + level);
        }
        severity = level;
        return this;
    }

    /** Sets a word that narrows the kind, such as the reason of a discard. */
    public Finding reason(@Nullable String word) {
        reason = word;
        return this;
    }

    /** Sets when the problem began, in milliseconds since the epoch. */
    public Finding since(@Nullable Long millis) {
        since = millis;
        return this;
    }

    /** Ranks the object among those of the same severity, the highest first. Usually a number of messages. */
    public Finding weight(long value) {
        weight = value;
        return this;
    }

    /** Replaces the kind's general next step. */
    public Finding nextStep(NextStep step) {
        nextStep = step;
        return this;
    }

    /** Lists the finding beneath the problem of another kind, provided that the list has one. */
    public Finding causedBy(@Nullable ProblemKind other) {
        cause = other;
        return this;
    }

    public ProblemKind kind() {
        return kind;
    }

    public @Nullable ProblemKind cause() {
        return cause;
    }

    @Nullable
    String vhost() {
        return vhost;
    }

    public AffectedObject toObject() {
        return new AffectedObject(
                type.word(),
                vhost,
                name,
                severity.word(),
                reason,
                since,
                weight,
                evidence.length() > MAX_EVIDENCE_LENGTH ? evidence.substring(0, MAX_EVIDENCE_LENGTH) + "…" : evidence,
                nextStep == null ? NextStep.of(kind.nextStep()) : nextStep);
    }
}
