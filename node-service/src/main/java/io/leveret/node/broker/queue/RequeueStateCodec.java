package io.leveret.node.broker.queue;

import io.leveret.node.broker.queue.RequeueState.Death;

/** Encodes the due time and the death of a {@link RequeueState} as one number: the times 1 to 5 are the deaths. */
public final class RequeueStateCodec {
    private static final Death[] DEATHS = Death.values();

    private RequeueStateCodec() {}

    public static long encodeTime(RequeueState state) {
        Death death = state.death();
        return death == null ? state.dueAtMillis() : death.ordinal() + 1;
    }

    public static RequeueState decode(long count, long time) {
        return time >= 1 && time <= DEATHS.length
                ? new RequeueState(count, DEATHS[(int) time - 1])
                : new RequeueState(count, time);
    }
}
