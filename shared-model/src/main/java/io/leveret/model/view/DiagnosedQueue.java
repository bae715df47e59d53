package io.leveret.model.view;

import java.util.Comparator;

/**
 * A queue with its diagnosis.
 *
 * @param vhost the name of the vhost
 * @param name the queue's name
 * @param messages the number of messages in the queue; meaningless if the kind is {@code down}
 * @param diagnosis what is wrong
 */
public record DiagnosedQueue(String vhost, String name, long messages, Diagnosis diagnosis) implements Named {
    public static final Comparator<DiagnosedQueue> WORST_FIRST = Comparator.comparingLong(DiagnosedQueue::rank)
            .reversed()
            .thenComparing(DiagnosedQueue::vhost)
            .thenComparing(DiagnosedQueue::name);

    /** Keeps every rank exact as a double. */
    private static final long MAX_RANKED_MESSAGES = (1L << 40) - 1;

    /** Returns a positive number that is higher for worse problems: down, then critical, then the longer queue. */
    public long rank() {
        return rankOf(diagnosis, messages);
    }

    /** Returns the {@link #rank()} of a queue with this diagnosis and length. */
    public static long rankOf(Diagnosis diagnosis, long messages) {
        DiagnosisKind kind = DiagnosisKind.of(diagnosis.kind());
        long length = kind == DiagnosisKind.DOWN ? MAX_RANKED_MESSAGES : Math.min(messages, MAX_RANKED_MESSAGES);
        long weight = (diagnosis.isCritical() ? MAX_RANKED_MESSAGES + 1 : 0) + length;
        return weight * DiagnosisKind.RANK_MODULUS + (kind == null ? 1 : kind.rankCode());
    }
}
