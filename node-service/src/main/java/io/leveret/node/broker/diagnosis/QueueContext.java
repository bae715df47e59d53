package io.leveret.node.broker.diagnosis;

import io.leveret.model.view.DiagnosisKind;
import java.util.function.Predicate;

/**
 * What the cluster's definitions say about a queue that is being diagnosed.
 *
 * @param history what the queue's leaders have recorded about its consumers
 * @param pausedMillis how long the queue has been paused without an end time; 0 if it is not
 * @param silenced tests whether a kind of problem with the backlog is expected
 * @param expectedDiscards tests whether the discards for one reason are expected
 */
public record QueueContext(
        boolean receivesDeadLetters,
        ConsumerHistory history,
        long pausedMillis,
        Predicate<DiagnosisKind> silenced,
        Predicate<RecentDiscards> expectedDiscards) {}
