package io.leveret.node.clients.channel;

import io.leveret.node.broker.auth.AuthorizationPendingException;
import io.leveret.node.broker.message.Message;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A channel as its parts see it. They answer the client through it, and suspend the channel while they wait for the
 * cluster. Used on the connection's event loop.
 */
public interface ChannelContext {
    int number();

    /** The connection's name and the number in parentheses. */
    String name();

    /** @param isMultiple whether the confirm is for all publishes up to this tag that have had none */
    void confirm(long tag, boolean isMultiple, boolean isConfirmed);

    /** A mandatory publish has reached no queue. */
    void returnMessage(Message message);

    /** Where the deliveries to a new consumer go. */
    DeliveryWriter writerFor(String consumerTag);

    /** The queue has ended a consumer. */
    void onConsumerCancelled(String consumerTag);

    /** Sends deliveries to one consumer. */
    interface DeliveryWriter {
        void write(long tag, boolean isRedelivered, Message message);
    }

    /** False once the channel is closing or closed. */
    boolean isOpen();

    /**
     * Runs a command that begins with checks of rights. While a backend is asked, the channel is suspended. Once
     * the channel has ended, nothing runs.
     */
    default void runAuthorized(Runnable command) {
        try {
            if (isOpen()) {
                command.run();
            }
        } catch (AuthorizationPendingException pending) {
            retryAfter(pending, command);
        }
    }

    /** Runs a command again when the backend has answered. */
    default void retryAfter(AuthorizationPendingException pending, Runnable command) {
        await(pending.completion(), ignored -> runAuthorized(command));
    }

    /** Suspends the channel until the stage completes, then continues the command. A failure closes the channel. */
    default <T extends @Nullable Object> void await(CompletionStage<T> stage, Consumer<T> onSuccess) {
        await(stage, onSuccess, error -> false);
    }

    /**
     * Suspends the channel until the stage completes: its later commands wait, those of other channels go on.
     *
     * @param onSuccess continues the command
     * @param onFailure returns true when it has handled the failure, and may throw another one; otherwise the failure
     *     closes the channel
     */
    <T extends @Nullable Object> void await(
            CompletionStage<T> stage, Consumer<T> onSuccess, Predicate<Throwable> onFailure);
}
