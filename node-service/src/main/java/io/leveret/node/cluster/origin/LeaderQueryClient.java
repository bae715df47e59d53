package io.leveret.node.cluster.origin;

import io.leveret.model.Backoff;
import io.leveret.model.NodeName;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.leader.Leadership;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sends queries to a queue's local or remote leader, and retries while there is no leader or no response. An
 * auto-delete queue that has lost its last consumer refuses queries. A client that redeclares it therefore waits until
 * it is deleted and then gets a new queue, as with RabbitMQ. Otherwise the declaration would succeed, and the next
 * command would not find the queue.
 *
 * <p>Owned by one executor. At most one query is in flight per client, and each has a deadline.
 */
final class LeaderQueryClient {
    private static final Backoff BACKOFF_NANOS =
            new Backoff(TimeUnit.MILLISECONDS.toNanos(2), TimeUnit.MILLISECONDS.toNanos(50));
    private static final long RESPONSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final String NOT_LEADER = "not the leader";
    private static final String BEING_DELETED = "about to be deleted";

    private final OriginContext context;
    private final PeerRequests requests;
    private final SerialExecutor executor;
    private final UsageQueries usageQueries;
    private final ClaimQueries claimQueries;

    LeaderQueryClient(
            OriginContext context,
            SerialExecutor executor,
            LongFunction<@Nullable LocalUsage> localUsage,
            ClaimQueries.LocalSubscriptions subscriptions) {
        this.context = context;
        this.executor = executor;
        this.requests = PeerRequests.register(
                context.transport,
                PeerServiceId.QUEUE_QUESTIONS,
                TrafficClass.CLIENT,
                executor,
                this::handleRequest,
                LeaderQueryClient::streamOf);
        this.usageQueries = new UsageQueries(context, executor, requests, localUsage);
        this.claimQueries = new ClaimQueries(context, executor, requests, subscriptions);
    }

    SerialExecutor executor() {
        return executor;
    }

    ClaimQueries claimQueries() {
        return claimQueries;
    }

    /** Returns the component that queries all nodes for a queue's usage. It shares this client's peer service. */
    UsageQueries usageQueries() {
        return usageQueries;
    }

    /** Sends a query, which fails with {@link QueueUnavailableException} on timeout. Thread-safe. */
    <T> CompletionStage<T> send(QueueRoute route, LeaderQuery<T> query, long timeoutNanos) {
        RetryingQuery<T> task = new RetryingQuery<>(route, query, context.clock.nanoTime() + timeoutNanos);
        executor.run(task::attempt);
        return task.result;
    }

    /** Retries one query until it completes. */
    private final class RetryingQuery<T> {
        private final QueueRoute route;
        private final LeaderQuery<T> query;
        private final long deadline;
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private long retries;

        RetryingQuery(QueueRoute route, LeaderQuery<T> query, long deadline) {
            this.route = route;
            this.query = query;
            this.deadline = deadline;
        }

        private void attempt() {
            LeaderAndEpoch leader = route.leader();
            long remainingNanos = deadline - context.clock.nanoTime();
            if (route.isDeleted() || leader.isLost() || remainingNanos <= 0) {
                result.completeExceptionally(route.unavailableError());
            } else if (leader.node() == null) {
                scheduleRetry();
            } else if (leader.node().equals(context.self())) {
                executeLocally(route.incarnation(), leader.epoch(), query).whenComplete((response, failure) -> {
                    if (failure == null) {
                        result.complete(response);
                    } else {
                        onRefused(String.valueOf(failure.getMessage()));
                    }
                });
            } else {
                // Use the full timeout for a purge: it may wait behind publishes, and a retry would miscount.
                boolean isPurge = query instanceof LeaderQuery.Purge;
                sendRemote(
                        leader.node(),
                        leader.epoch(),
                        isPurge ? remainingNanos : Math.min(remainingNanos, RESPONSE_TIMEOUT_NANOS));
            }
        }

        private void sendRemote(NodeName leader, long epoch, long timeoutNanos) {
            ByteBuffer payload = query.encodeRequest(route.incarnation(), epoch);
            requests.request(leader, payload, timeoutNanos).thenAccept(response -> {
                if (response instanceof PeerResponse.Success success) {
                    result.complete(query.decodeResponse(success.payload()));
                } else if (response instanceof PeerResponse.Refused refused) {
                    onRefused(refused.reason());
                } else {
                    scheduleRetry();
                }
            });
        }

        private void onRefused(String reason) {
            if (reason.endsWith(NOT_LEADER) || reason.endsWith(BEING_DELETED)) {
                // This node's metadata is probably stale. Refresh it now, rather than wait up to half a second.
                context.catchUp();
                scheduleRetry();
            } else {
                result.completeExceptionally(new QueueUnavailableException(reason));
            }
        }

        private void scheduleRetry() {
            executor.schedule(this::attempt, BACKOFF_NANOS.delay(retries++));
        }
    }

    private <T> CompletionStage<T> executeLocally(long incarnation, long epoch, LeaderQuery<T> query) {
        @Nullable LocalReplica replica = context.replicas.replica(incarnation);
        CompletableFuture<T> response = new CompletableFuture<>();
        if (replica == null) {
            response.completeExceptionally(new QueueUnavailableException(NOT_LEADER));
            return response;
        }
        Runnable respond = () -> {
            @Nullable Leadership leadership = replica.leadership(epoch);
            @Nullable String reason = replica.unavailableReason();
            if (reason != null) {
                response.completeExceptionally(new QueueUnavailableException(reason));
            } else if (leadership == null) {
                response.completeExceptionally(new QueueUnavailableException(NOT_LEADER));
            } else if (leadership.deleter().isDeletionPending() && query.countsAsUse()) {
                response.completeExceptionally(new QueueUnavailableException(BEING_DELETED));
            } else {
                if (query.countsAsUse()) {
                    leadership.deleter().onDeclared();
                }
                query.execute(leadership).whenComplete((result, failure) -> {
                    if (failure == null) {
                        // Must not overtake earlier deliveries, which leave at the end of the batch.
                        SerialExecutor loop = replica.executor().loop();
                        loop.run(() -> loop.atEndOfBatch(() -> response.complete(result)));
                    } else {
                        response.completeExceptionally(new QueueUnavailableException(NOT_LEADER));
                    }
                });
            }
        };
        // Always enqueue, even on the same loop, so that tasks already submitted to the leader run first.
        replica.executor().execute(query.countsAsUse() ? () -> replica.runAfterPublishes(respond) : respond);
        return response;
    }

    /** A query to one leader stays behind the earlier frames of its queue, and any other behind those of all queues. */
    private static long streamOf(ByteBuffer request) {
        ByteBuffer in = request.duplicate();
        byte typeCode = in.get();
        return typeCode == UsageQueries.TYPE_CODE || typeCode == ClaimQueries.TYPE_CODE
                ? PeerServiceId.QUEUE_QUESTIONS.defaultStream()
                : in.getLong();
    }

    private CompletionStage<ByteBuffer> handleRequest(NodeName peer, ByteBuffer payload) {
        byte typeCode = payload.get();
        if (typeCode == UsageQueries.TYPE_CODE) {
            return CompletableFuture.completedFuture(usageQueries.respond(payload));
        } else if (typeCode == ClaimQueries.TYPE_CODE) {
            return CompletableFuture.completedFuture(claimQueries.respond(payload));
        }
        long incarnation = payload.getLong();
        long epoch = payload.getLong();
        return executeAndEncode(incarnation, epoch, LeaderQuery.of(typeCode, payload));
    }

    private <T> CompletionStage<ByteBuffer> executeAndEncode(long incarnation, long epoch, LeaderQuery<T> query) {
        return executeLocally(incarnation, epoch, query).thenApply(query::encodeResponse);
    }
}
