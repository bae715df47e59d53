package io.leveret.node.broker.auth;

import io.leveret.model.Causes;
import io.leveret.node.runtime.NodeClock;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a backend has answered for one connection or request. A grant that is in use is asked for again in the background, so
 * a publisher does not wait, and goes on through an outage. One that was idle is forgotten. A refusal counts once. Any thread.
 *
 * <p>Bound: {@link #GRANTS_MAX} grants, and one open question for each channel.
 */
final class AccessDecisionCache {
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long REFUSAL_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int GRANTS_MAX = 256;

    private final Function<AccessCheck, CompletionStage<Boolean>> backend;
    private final NodeClock clock;
    private final Map<AccessCheck, Decision> answers = new LinkedHashMap<>(4, 0.75f, true);

    private static final class Decision {
        private final CompletableFuture<Void> first = new CompletableFuture<>();
        private boolean isAnswered;
        private boolean isAllowed;
        private boolean isUsed;
        private boolean isAsking;
        private long answeredAtNanos;
        private long usedAtNanos;
        private @Nullable BackendUnavailableException outage;

        boolean isIdle(long nowNanos) {
            return isAnswered && nowNanos - usedAtNanos > FRESH_NANOS;
        }
    }

    AccessDecisionCache(Function<AccessCheck, CompletionStage<Boolean>> backend, NodeClock clock) {
        this.backend = backend;
        this.clock = clock;
    }

    /** Throws {@link AuthorizationPendingException} or {@link BackendUnavailableException} if there is no answer. */
    synchronized boolean allows(AccessCheck question) {
        long now = clock.nanoTime();
        Decision answer = answerFor(question, now);
        if (!answer.isAnswered) {
            throw new AuthorizationPendingException(answer.first);
        }
        answer.isUsed = true;
        answer.usedAtNanos = now;
        if (!answer.isAllowed) {
            answers.remove(question);
            if (answer.outage != null) {
                throw answer.outage;
            }
        }
        return answer.isAllowed;
    }

    /** Sends a question whose answer will be needed soon. */
    synchronized void askAhead(AccessCheck question) {
        answerFor(question, clock.nanoTime());
    }

    private Decision answerFor(AccessCheck question, long now) {
        Decision answer = answers.get(question);
        // A refusal waits for a caller that checks seldom, such as a slow move.
        if (answer == null || (answer.isIdle(now) && (answer.isAllowed || now - answer.usedAtNanos > REFUSAL_NANOS))) {
            forgetOld(now);
            answer = new Decision();
            answers.put(question, answer);
            ask(question, answer, now);
        } else if (answer.isAllowed && !answer.isAsking && now - answer.answeredAtNanos > FRESH_NANOS) {
            ask(question, answer, now);
        }
        return answer;
    }

    private void forgetOld(long now) {
        for (Iterator<Decision> oldestFirst = answers.values().iterator(); oldestFirst.hasNext(); ) {
            Decision each = oldestFirst.next();
            if (!each.isIdle(now) && !(each.isUsed && answers.size() >= GRANTS_MAX)) {
                return;
            }
            oldestFirst.remove();
        }
    }

    private void ask(AccessCheck question, Decision answer, long startNanos) {
        answer.isAsking = true;
        backend.apply(question).whenComplete((isAllowed, thrown) -> {
            answered(answer, thrown == null && isAllowed, thrown, startNanos);
            answer.first.complete(null);
        });
    }

    private synchronized void answered(
            Decision answer, boolean isAllowed, @Nullable Throwable thrown, long startNanos) {
        long now = clock.nanoTime();
        if (!answer.isAnswered) {
            answer.usedAtNanos = now;
            answer.outage = thrown != null && Causes.unwrap(thrown) instanceof BackendUnavailableException e ? e : null;
            if (now - startNanos > FRESH_NANOS / 2) {
                // The command that waits still needs its earlier answers. Otherwise it would ask in a circle.
                answers.values().stream()
                        .filter(each -> !each.isIdle(startNanos))
                        .forEach(each -> each.usedAtNanos = now);
            }
        }
        answer.isAllowed = thrown == null ? isAllowed : answer.isAllowed;
        answer.isAnswered = true;
        answer.isAsking = false;
        answer.answeredAtNanos = now;
    }
}
