package io.leveret.node.clients.channel;

import io.leveret.node.broker.auth.AuthorizationPendingException;
import io.leveret.node.clients.ClientErrorMapper;
import io.leveret.node.clients.ConnectionContext;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of one channel, in sequence. A command that waits for the cluster or for an authentication backend
 * suspends the channel, and later commands wait in its backlog. Used on the connection's event loop.
 *
 * <p>The connection stops reading when the backlog reaches {@link #MAX_BACKLOG_COMMANDS} or {@link #MAX_BACKLOG_BYTES},
 * but commands already read are still added. Waiting commands are charged to the connection's memory until the channel
 * has caught up.
 */
public final class ChannelCommands {
    private static final int MAX_BACKLOG_COMMANDS = 1024;
    private static final int MAX_BACKLOG_BYTES = 4 << 20;

    private final ConnectionContext context;
    private final Runner runner;
    private final Class<? extends RuntimeException> protocolErrors;
    private final ArrayDeque<Object> backlog = new ArrayDeque<>(1);
    private int backlogBytes;
    private long retainedBytes;
    private boolean isBacklogFull;
    private boolean isSuspended;
    private boolean isRunning;
    private boolean isOpen = true;

    /** The protocol-specific channel that executes the commands. */
    public interface Runner extends ChannelContext {
        /** Runs a command. It is run again if a permission check has to wait for a backend. */
        void run(Object command);

        /** Called when a command is refused, or the operation it waited for fails. */
        void onCommandFailed(Throwable cause);
    }

    /**
     * Commands may throw {@code protocolErrors} and the exceptions known to {@link ClientErrorMapper}. Any other
     * exception is treated as a bug, and closes the connection.
     */
    public ChannelCommands(ConnectionContext context, Runner runner, Class<? extends RuntimeException> protocolErrors) {
        this.context = context;
        this.runner = runner;
        this.protocolErrors = protocolErrors;
    }

    /** Runs the command now, or after the earlier ones. */
    public void offer(Object command, int bytes) {
        if (!isOpen) {
            return;
        }
        if (mustWait() || !backlog.isEmpty()) {
            backlog.add(command);
            backlogBytes += bytes;
            retain(bytes);
            if (!isBacklogFull && (backlog.size() >= MAX_BACKLOG_COMMANDS || backlogBytes >= MAX_BACKLOG_BYTES)) {
                isBacklogFull = true;
                context.readingGate().onBacklogChanged(true);
            }
        } else {
            run(command);
            if (isSuspended && isOpen) {
                retain(bytes);
            }
        }
        drain();
    }

    private void retain(long bytes) {
        retainedBytes += bytes;
        context.window().memory().retain(bytes);
    }

    /** Schedules the remaining steps of the running command, ahead of all waiting commands. */
    public void runFirst(List<?> steps) {
        for (int i = steps.size() - 1; i >= 0; i--) {
            backlog.addFirst(steps.get(i));
        }
    }

    /** Returns a view of the commands that follow the running one. */
    public Collection<Object> waiting() {
        return Collections.unmodifiableCollection(backlog);
    }

    /** Returns the command that follows the running one, or null. */
    public @Nullable Object peek() {
        return backlog.peek();
    }

    /** Drops the next commands, whose work the running command has done. */
    public void skip(int count) {
        for (int i = 0; i < count; i++) {
            backlog.poll();
        }
    }

    /** Whether commands must wait because one is in progress, or the client has too many unread responses. */
    private boolean mustWait() {
        return isSuspended || isRunning || context.sendBuffer().isSlowReader();
    }

    /** Runs waiting commands until the backlog is empty or the channel is suspended. */
    public void drain() {
        while (!mustWait() && isOpen) {
            Object command = backlog.poll();
            if (command == null) {
                clear();
                return;
            }
            run(command);
        }
    }

    @SuppressWarnings("IllegalCatch") // the exception types depend on the protocol
    private void run(Object command) {
        isRunning = true;
        try {
            runner.run(command);
        } catch (AuthorizationPendingException pending) {
            runner.retryAfter(pending, () -> runner.run(command));
        } catch (RuntimeException e) {
            handleException(e);
        } finally {
            isRunning = false;
        }
    }

    /** Implements {@link ChannelContext#await}. */
    public <T extends @Nullable Object> void await(
            CompletionStage<T> stage, Consumer<T> onSuccess, Predicate<Throwable> onFailure) {
        isSuspended = true;
        stage.whenComplete((value, error) -> context.executor().run(() -> resume(value, error, onSuccess, onFailure)));
    }

    @SuppressWarnings("IllegalCatch") // the exception types depend on the protocol
    private <T extends @Nullable Object> void resume(
            T value, @Nullable Throwable error, Consumer<T> onSuccess, Predicate<Throwable> onFailure) {
        isSuspended = false;
        if (!isOpen && error != null) {
            return;
        }
        // If the stage was already complete, this is called from within run(), whose caller drains the backlog.
        boolean wasRunning = isRunning;
        isRunning = true;
        try {
            if (error == null) {
                onSuccess.accept(value);
            } else if (!onFailure.test(ClientErrorMapper.unwrap(error))) {
                runner.onCommandFailed(ClientErrorMapper.unwrap(error));
            }
        } catch (RuntimeException e) {
            handleException(e);
        } finally {
            isRunning = wasRunning;
        }
        drain();
    }

    private void handleException(RuntimeException error) {
        if (!protocolErrors.isInstance(error) && ClientErrorMapper.mapExpected(error) == null) {
            throw error;
        }
        runner.onCommandFailed(error);
    }

    public boolean isOpen() {
        return isOpen;
    }

    /** Drops the waiting commands, and ignores any further ones. */
    public void close() {
        isOpen = false;
        clear();
    }

    private void clear() {
        backlog.clear();
        backlogBytes = 0;
        if (retainedBytes > 0) {
            retain(-retainedBytes);
        }
        if (isBacklogFull) {
            isBacklogFull = false;
            context.readingGate().onBacklogChanged(false);
        }
    }
}
