package io.leveret.node.control.resource.broker;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets a few messages from a queue for the HTTP API, one at a time, and then acks, rejects or requeues them. Stops when
 * the {@link ResponseBudget} is exhausted, and puts back the message that did not fit. Confined to its executor.
 */
final class MessageFetcher implements Subscriber {
    private final SerialExecutor executor;
    private final QueueHandle queue;
    private final int maxPayloadBytes;
    private final ResponseBudget budget;
    private final List<Fetched> fetched = new ArrayList<>();
    private final CompletableFuture<List<Fetched>> result = new CompletableFuture<>();
    private @Nullable Fetched lastDelivered;
    private BiConsumer<Message, Boolean> traceListener = (message, isRedelivered) -> {};

    /** @param maxPayloadBytes the size to which each message's payload is truncated */
    MessageFetcher(SerialExecutor executor, QueueHandle queue, int maxPayloadBytes, ResponseBudget budget) {
        this.executor = executor;
        this.queue = queue;
        this.maxPayloadBytes = maxPayloadBytes;
        this.budget = budget;
    }

    /** Sets a callback that gets each untruncated message and its redelivered flag. Call before {@link #fetch}. */
    void setTraceListener(BiConsumer<Message, Boolean> listener) {
        traceListener = listener;
    }

    /** Limits the total size of the fetched messages. Called on the fetcher's executor. */
    @FunctionalInterface
    interface ResponseBudget {
        /** Reserves space for one more message, given the size of its header and truncated payload. */
        boolean tryReserve(long bytes);
    }

    /** A fetched message with its payload truncated. {@code remaining} counts the ready messages left in the queue. */
    record Fetched(
            long number,
            String exchange,
            String routingKey,
            byte[] header,
            int payloadBytes,
            byte[] payload,
            boolean isRedelivered,
            long remaining) {
        Fetched withRemaining(long newRemaining) {
            return new Fetched(
                    number, exchange, routingKey, header, payloadBytes, payload, isRedelivered, newRemaining);
        }

        long bytes() {
            return (long) header.length + payload.length;
        }
    }

    /** Fetches up to {@code count} messages. Fails if the {@link ResponseBudget} rejects even the first message. */
    CompletionStage<List<Fetched>> fetch(int count, Settlement settlement) {
        queue.subscribe(this, SubscriptionOptions.forInspection())
                .whenComplete((subscription, failure) -> executor.execute(() -> {
                    if (failure != null) {
                        result.completeExceptionally(failure);
                    } else {
                        fetchNext(subscription, count, settlement);
                    }
                }));
        return result;
    }

    private void fetchNext(Subscription subscription, int count, Settlement settlement) {
        if (count == 0) {
            finish(subscription, settlement);
            return;
        }
        queue.get(subscription)
                .whenComplete((remaining, failure) -> executor.execute(() -> {
                    Fetched message = lastDelivered;
                    lastDelivered = null;
                    if (failure != null) {
                        subscription.close();
                        result.completeExceptionally(failure);
                    } else if (remaining < 0 || message == null) {
                        finish(subscription, settlement);
                    } else if (!budget.tryReserve(message.bytes())) {
                        subscription.returnUndelivered(message.number());
                        finishOverBudget(subscription, settlement);
                    } else {
                        fetched.add(message.withRemaining(remaining));
                        fetchNext(subscription, count - 1, settlement);
                    }
                }));
    }

    private void finishOverBudget(Subscription subscription, Settlement settlement) {
        if (fetched.isEmpty()) { // an empty result would imply that the queue is empty
            subscription.close();
            result.completeExceptionally(ControlApiException.unavailable(
                    "not enough memory for messages while other requests are in progress. Try again later"));
        } else {
            finish(subscription, settlement);
        }
    }

    private void finish(Subscription subscription, Settlement settlement) {
        if (!fetched.isEmpty()) {
            subscription.settle(
                    fetched.get(0).number(), fetched.get(fetched.size() - 1).number(), settlement);
        }
        subscription.close();
        result.complete(List.copyOf(fetched));
    }

    @Override
    public SerialExecutor executor() {
        return executor;
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void deliver(long number, Message message, boolean isRedelivered) {
        traceListener.accept(message, isRedelivered);
        byte[] body = message.body();
        lastDelivered = new Fetched(
                number,
                message.exchange(),
                message.routingKey(),
                message.header(),
                body.length,
                body.length > maxPayloadBytes ? Arrays.copyOf(body, maxPayloadBytes) : body,
                isRedelivered,
                0);
    }

    @Override
    public void onCancelled(CancelReason reason) {
        result.complete(List.copyOf(fetched));
    }
}
