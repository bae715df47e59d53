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
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets a few messages from a queue, one after the other, and settles them. Only the executor accesses its state. Bound:
 * it ends when there is no {@link ResponseBudget} for the next message, which returns to its place in the queue.
 */
final class MessageFetcher implements Subscriber {
    private final SerialExecutor executor;
    private final QueueHandle queue;
    private final int payloadMax;
    private final ResponseBudget room;
    private final List<FetchedEntry> fetched = new ArrayList<>();
    private final CompletableFuture<List<FetchedEntry>> done = new CompletableFuture<>();
    private @Nullable FetchedEntry last;
    private BiConsumer<Message, Boolean> trace = (message, isRedelivered) -> {};

    /** @param payloadMax number of bytes to keep of each payload */
    MessageFetcher(SerialExecutor executor, QueueHandle queue, int payloadMax, ResponseBudget room) {
        this.executor = executor;
        this.queue = queue;
        this.payloadMax = payloadMax;
        this.room = room;
    }

    /** Called before {@link #take}. @param listener gets each whole message, and whether it is redelivered */
    void traceWith(BiConsumer<Message, Boolean> listener) {
        trace = listener;
    }

    /** Decides whether the answer takes one more message. Called on the executor. */
    @FunctionalInterface
    interface ResponseBudget {
        /** @param bytes of the header and of the payload that is kept */
        boolean isFor(long bytes);
    }

    /**
     * A message as the answer shows it.
     *
     * @param payload its beginning, when it is longer than what is kept
     * @param remaining number of ready messages that remain in the queue
     */
    record FetchedEntry(
            long number,
            String exchange,
            String routingKey,
            byte[] header,
            int payloadBytes,
            byte[] payload,
            boolean isRedelivered,
            long remaining) {
        FetchedEntry withRemaining(long left) {
            return new FetchedEntry(number, exchange, routingKey, header, payloadBytes, payload, isRedelivered, left);
        }

        long bytes() {
            return (long) header.length + payload.length;
        }
    }

    /**
     * Gets messages until the count is reached, the queue is empty, or there is no room. The stage fails with a refusal
     * when there is no room for the first one.
     */
    CompletionStage<List<FetchedEntry>> take(int count, Settlement settlement) {
        SubscriptionOptions passive = new SubscriptionOptions("control", "control", false, false, 0, true, Map.of());
        queue.subscribe(this, passive)
                .whenComplete((subscription, fault) -> executor.execute(() -> {
                    if (fault != null) {
                        done.completeExceptionally(fault);
                    } else {
                        next(subscription, count, settlement);
                    }
                }));
        return done;
    }

    private void next(Subscription subscription, int left, Settlement settlement) {
        if (left == 0) {
            end(subscription, settlement);
            return;
        }
        queue.get(subscription)
                .whenComplete((remaining, fault) -> executor.execute(() -> {
                    FetchedEntry got = last;
                    last = null;
                    if (fault != null) {
                        subscription.close();
                        done.completeExceptionally(fault);
                    } else if (remaining < 0 || got == null) {
                        end(subscription, settlement);
                    } else if (!room.isFor(got.bytes())) {
                        subscription.giveBack(got.number());
                        endWithoutRoom(subscription, settlement);
                    } else {
                        fetched.add(got.withRemaining(remaining));
                        next(subscription, left - 1, settlement);
                    }
                }));
    }

    private void endWithoutRoom(Subscription subscription, Settlement settlement) {
        if (fetched.isEmpty()) { // an empty answer would say that the queue is empty
            subscription.close();
            done.completeExceptionally(ControlApiException.unavailable(
                    "not enough memory for messages while other requests are in progress. Try again later"));
        } else {
            end(subscription, settlement);
        }
    }

    private void end(Subscription subscription, Settlement settlement) {
        if (!fetched.isEmpty()) {
            subscription.settle(
                    fetched.get(0).number(), fetched.get(fetched.size() - 1).number(), settlement);
        }
        subscription.close();
        done.complete(List.copyOf(fetched));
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
        trace.accept(message, isRedelivered);
        byte[] body = message.body();
        last = new FetchedEntry(
                number,
                message.exchange(),
                message.routingKey(),
                message.header(),
                body.length,
                body.length > payloadMax ? Arrays.copyOf(body, payloadMax) : body,
                isRedelivered,
                0);
    }

    @Override
    public void cancelled(CancelReason reason) {
        done.complete(List.copyOf(fetched));
    }
}
