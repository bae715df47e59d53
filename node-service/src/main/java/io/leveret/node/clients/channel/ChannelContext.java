package io.leveret.node.clients.channel;

import io.leveret.node.broker.auth.AuthorizationPendingException;
import io.leveret.node.broker.message.Message;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The interface through which a channel's components respond to the client, and suspend the channel while they wait for
 * the cluster. Used on the connection's event loop.
 */
public interface ChannelContext {
    int number();

    /** Returns the connection's name, followed by the channel number in parentheses. */
    String name();

    /** @param isMultiple whether the confirm covers all unconfirmed publishes up to this tag */
    void confirm(long tag, boolean isMultiple, boolean isConfirmed);

    /** Returns an unroutable mandatory message to the client. */
    void returnMessage(Message message);

    /** Creates the writer for a new consumer's deliveries. */
    DeliveryWriter writerFor(String consumerTag);

    /** Called when the queue has cancelled a consumer. */
    void onConsumerCancelled(String consumerTag);

    /** Sends deliveries to one consumer. */
    interface DeliveryWriter {
        void write(long tag, boolean isRedelivered, Message message);
    }

    /** False once the channel is closing or closed. */
    boolean isOpen();

    /**
     * Runs a command that starts with permission checks, suspending the channel while a backend is queried. Does
     * nothing once the channel is closed.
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

    /** Retries a command when the backend has responded. */
    default void retryAfter(AuthorizationPendingException pending, Runnable command) {
        await(pending.completion(), ignored -> runAuthorized(command));
    }

    /** Suspends the channel until the stage completes, then continues the command. A failure closes the channel. */
    default <T extends @Nullable Object> void await(CompletionStage<T> stage, Consumer<T> onSuccess) {
        await(stage, onSuccess, error -> false);
    }

    /**
     * Suspends the channel until the stage completes. Its later commands wait; other channels are unaffected.
     *
     * @param onSuccess continues the command
     * @param onFailure returns true if it has handled the failure, and may throw a different exception; otherwise the
     *     failure closes the channel
     */
    <T extends @Nullable Object> void await(
            CompletionStage<T> stage, Consumer<T> onSuccess, Predicate<Throwable> onFailure);
}
