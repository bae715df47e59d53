package io.leveret.node.cluster.origin;

import io.leveret.model.NodeName;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.replication.Leadership;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Asks the leader of a queue, on this node or another, and repeats the question while there is no leader or no answer.
 * An auto-delete queue whose last consumer has left no longer answers. A client that declares it again therefore waits
 * until it is deleted and gets a new queue, as with RabbitMQ; otherwise the declaration would succeed and the next
 * command would not find the queue.
 *
 * <p>Owned by one executor. Bound: each client asks one question at a time, and each ends at its deadline.
 */
final class LeaderQueryClient {
    /** The pause before the second attempt. It doubles with each further one, up to the longest. */
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(2);

    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final String NOT_LEADER = "not the leader";
    private static final String ENDING = "about to be deleted";

    private final OriginContext context;
    private final PeerRequests requests;
    private final SerialExecutor executor;
    private final UsageQueries usage;

    LeaderQueryClient(OriginContext context, SerialExecutor executor, LongFunction<@Nullable LocalUsage> localUsage) {
        this.context = context;
        this.executor = executor;
        this.requests = PeerRequests.register(context.transport, PeerServiceId.QUEUE_QUESTIONS, executor, this::asked);
        this.usage = new UsageQueries(context, executor, requests, localUsage);
    }

    /** The queries of leaders to all nodes, which share the link service. */
    UsageQueries usage() {
        return usage;
    }

    /** Any thread. The stage fails with {@link QueueUnavailableException} when there is no answer within the time. */
    <T> CompletionStage<T> ask(QueueRoute queue, LeaderQuery<T> question, long timeNanos) {
        RetryingQuery<T> attempts = new RetryingQuery<>(queue, question, context.clock.nanoTime() + timeNanos);
        executor.run(attempts::next);
        return attempts.result;
    }

    /** One question, until it has an answer. */
    private final class RetryingQuery<T> {
        private final QueueRoute queue;
        private final LeaderQuery<T> question;
        private final long deadline;
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private long pauseNanos = PAUSE_NANOS_MIN;

        RetryingQuery(QueueRoute queue, LeaderQuery<T> question, long deadline) {
            this.queue = queue;
            this.question = question;
            this.deadline = deadline;
        }

        private void next() {
            LeaderAndEpoch lead = queue.lead();
            long left = deadline - context.clock.nanoTime();
            if (queue.isDeleted() || lead.isLost() || left <= 0) {
                result.completeExceptionally(queue.unavailable());
            } else if (lead.node() == null) {
                again();
            } else if (lead.node().equals(context.self())) {
                askHere(queue.incarnation(), lead.epoch(), question).whenComplete((answer, failure) -> {
                    if (failure == null) {
                        result.complete(answer);
                    } else {
                        refused(String.valueOf(failure.getMessage()));
                    }
                });
            } else {
                // A purge may wait behind publishes, and a repeated one would report the wrong count.
                boolean isPurge = question instanceof LeaderQuery.Purge;
                ask(lead.node(), lead.epoch(), isPurge ? left : Math.min(left, ANSWER_NANOS_MAX));
            }
        }

        private void ask(NodeName leader, long epoch, long timeNanos) {
            ByteBuffer payload = question.request(queue.incarnation(), epoch);
            requests.ask(leader, payload, timeNanos).thenAccept(answer -> {
                if (answer instanceof PeerResponse.Success answered) {
                    result.complete(question.read(answered.payload()));
                } else if (answer instanceof PeerResponse.Refused refused) {
                    refused(refused.reason());
                } else {
                    again();
                }
            });
        }

        private void refused(String reason) {
            if (reason.endsWith(NOT_LEADER) || reason.endsWith(ENDING)) {
                // The leader knows something that this node may hear of only half a second later, unless it asks.
                context.catchUp();
                again();
            } else {
                result.completeExceptionally(new QueueUnavailableException(reason));
            }
        }

        private void again() {
            executor.schedule(this::next, pauseNanos);
            pauseNanos = Math.min(PAUSE_NANOS_MAX, 2 * pauseNanos);
        }
    }

    private <T> CompletionStage<T> askHere(long incarnation, long epoch, LeaderQuery<T> question) {
        @Nullable LocalReplica replica = context.replicas.replica(incarnation);
        CompletableFuture<T> answer = new CompletableFuture<>();
        if (replica == null) {
            answer.completeExceptionally(new QueueUnavailableException(NOT_LEADER));
            return answer;
        }
        Runnable respond = () -> {
            @Nullable Leadership leadership = replica.leading(epoch);
            @Nullable String outOfService = replica.outOfService();
            if (outOfService != null) {
                answer.completeExceptionally(new QueueUnavailableException(outOfService));
            } else if (leadership == null) {
                answer.completeExceptionally(new QueueUnavailableException(NOT_LEADER));
            } else if (leadership.isEnding() && question.isUse()) {
                answer.completeExceptionally(new QueueUnavailableException(ENDING));
            } else {
                if (question.isUse()) {
                    leadership.onDeclared();
                }
                answer.complete(question.ask(leadership.queue()));
            }
        };
        // Not at once, even on the same loop: what others have told the leader before comes first.
        replica.executor().execute(question.isUse() ? () -> replica.afterPublishes(respond) : respond);
        return answer;
    }

    private CompletionStage<ByteBuffer> asked(NodeName asker, ByteBuffer payload) {
        byte kind = payload.get();
        if (kind == UsageQueries.KIND) {
            return CompletableFuture.completedFuture(usage.respond(payload));
        }
        LeaderQuery<?> question = LeaderQuery.of(kind);
        return answered(payload.getLong(), payload.getLong(), question);
    }

    private <T> CompletionStage<ByteBuffer> answered(long incarnation, long epoch, LeaderQuery<T> question) {
        return askHere(incarnation, epoch, question).thenApply(question::write);
    }
}
