package io.leveret.node.clients.channel;

import io.leveret.node.broker.auth.AuthorizationPendingException;
import io.leveret.node.broker.auth.LoginAttempts;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Lets a channel's components respond to the client, and suspend the channel. Used on the connection's event loop. */
public interface ChannelContext {
    int number();

    /** Returns the connection's name, followed by the channel number in parentheses. */
    String name();

    /** Returns the value of the {@code protocol} label under which metrics count this channel's messages. */
    default String protocolLabel() {
        return LoginAttempts.AMQP;
    }

    /** Whether the protocol presents this exchange as topics, which need not have subscribers. */
    default boolean isTopic(String exchange) {
        return false;
    }

    /** Sends an ack or nack for a publish or, if {@code isMultiple}, for all unconfirmed ones up to this tag. */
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

        /** Sends a delivery with its id, which is null unless {@link #needsMessageIds}, and during an upgrade. */
        default void write(long tag, @Nullable MessageId id, boolean isRedelivered, Message message) {
            write(tag, isRedelivered, message);
        }

        /** Whether the writer needs the id of each message in its queue. Constant. Called from any thread. */
        default boolean needsMessageIds() {
            return false;
        }

        /**
         * Called at least once before each delivery, so that the writer can {@linkplain ChannelConsumers#setHeld hold}
         * the consumer before it.
         */
        default void onDeliveryDue(@Nullable MessageId id, Message message) {}

        /** Whether the deliveries that are on their way when the channel closes must not count as delivered. */
        default boolean needsExactRedeliveredFlag() {
            return false;
        }

        /** Whether the consumer starts {@linkplain ChannelConsumers#setHeld held}. */
        default boolean isInitiallyHeld() {
            return false;
        }
    }

    /** False once the channel is closing or closed. */
    boolean isOpen();

    /** Runs a command if the channel is open. Suspends the channel while an auth backend checks a permission. */
    default void runAuthorized(Runnable command) {
        try {
            if (isOpen()) {
                command.run();
            }
        } catch (AuthorizationPendingException pending) {
            retryAfter(pending, command);
        }
    }

    /** Retries a command once the auth backend has responded to its permission check. */
    default void retryAfter(AuthorizationPendingException pending, Runnable command) {
        await(pending.completion(), ignored -> runAuthorized(command));
    }

    /** Suspends the channel until the stage completes, then continues the command. A failure closes the channel. */
    default <T extends @Nullable Object> void await(CompletionStage<T> stage, Consumer<T> onSuccess) {
        await(stage, onSuccess, error -> false);
    }

    /**
     * Suspends this channel's commands until the stage completes, and then continues with {@code onSuccess}. A failure
     * closes the channel, unless {@code onFailure} returns true; it may also throw a different exception.
     */
    <T extends @Nullable Object> void await(
            CompletionStage<T> stage, Consumer<T> onSuccess, Predicate<Throwable> onFailure);
}
