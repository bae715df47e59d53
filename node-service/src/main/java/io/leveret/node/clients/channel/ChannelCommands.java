package io.leveret.node.clients.channel;

import io.leveret.node.broker.auth.AuthorizationPendingException;
import io.leveret.node.clients.ClientErrorMapper;
import io.leveret.node.clients.ConnectionContext;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of one channel, one after the other. A command that waits for the cluster or for an authentication
 * backend suspends the channel, and later commands wait in its backlog. Used on the connection's event loop.
 *
 * <p>Bound: the connection stops reading at {@link #COMMANDS_MAX} or {@link #BYTES_MAX}. The commands of its last read
 * may exceed that. Waiting commands count in the connection's memory until the channel has caught up.
 */
public final class ChannelCommands {
    private static final int COMMANDS_MAX = 1024;
    private static final int BYTES_MAX = 4 << 20;

    private final ConnectionContext context;
    private final Runner runner;
    private final Class<? extends RuntimeException> protocolErrors;
    private final ArrayDeque<Object> backlog = new ArrayDeque<>();
    private int backlogBytes;
    private long retainedBytes;
    private boolean isLong;
    private boolean isWaiting;
    private boolean isRunning;
    private boolean isOpen = true;

    /** The channel of a protocol. */
    public interface Runner extends ChannelContext {
        /** Runs a command. It is repeated if a check of rights has to ask a backend. */
        void run(Object command);

        /** A command was refused, or what it waited for has failed. */
        void failed(Throwable cause);
    }

    /** @param protocolErrors what commands throw beside {@link ClientErrorMapper}. Anything else is a bug, and breaks the connection */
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
        if (isHeldUp() || !backlog.isEmpty()) {
            backlog.add(command);
            backlogBytes += bytes;
            retain(bytes);
            if (!isLong && (backlog.size() >= COMMANDS_MAX || backlogBytes >= BYTES_MAX)) {
                isLong = true;
                context.reading().backlog(true);
            }
        } else {
            run(command);
            if (isWaiting && isOpen) {
                retain(bytes);
            }
        }
        drain();
    }

    private void retain(long bytes) {
        retainedBytes += bytes;
        context.window().memory().retain(bytes);
    }

    /** The running command goes on in these steps, before all commands that wait. */
    public void runFirst(List<?> steps) {
        for (int i = steps.size() - 1; i >= 0; i--) {
            backlog.addFirst(steps.get(i));
        }
    }

    /** Whether commands must wait: one is running, or the client has left too many answers unread. */
    private boolean isHeldUp() {
        return isWaiting || isRunning || context.out().isUnread();
    }

    /** Runs the commands that can run now. */
    public void drain() {
        while (!isHeldUp() && isOpen) {
            Object command = backlog.poll();
            if (command == null) {
                clear();
                return;
            }
            run(command);
        }
    }

    @SuppressWarnings("IllegalCatch") // each protocol has its own errors
    private void run(Object command) {
        isRunning = true;
        try {
            runner.run(command);
        } catch (AuthorizationPendingException pending) {
            runner.repeatAfter(pending, () -> runner.run(command));
        } catch (RuntimeException e) {
            refuse(e);
        } finally {
            isRunning = false;
        }
    }

    /** See {@link ChannelContext#await}. */
    public <T extends @Nullable Object> void await(
            CompletionStage<T> stage, Consumer<T> then, Predicate<Throwable> onFailure) {
        isWaiting = true;
        stage.whenComplete((value, thrown) -> context.executor().run(() -> resume(value, thrown, then, onFailure)));
    }

    @SuppressWarnings("IllegalCatch") // each protocol has its own errors
    private <T extends @Nullable Object> void resume(
            T value, @Nullable Throwable thrown, Consumer<T> then, Predicate<Throwable> onFailure) {
        isWaiting = false;
        if (!isOpen && thrown != null) {
            return;
        }
        // True when the stage was complete at once: run() is the caller then, and drains the backlog.
        boolean wasRunning = isRunning;
        isRunning = true;
        try {
            if (thrown == null) {
                then.accept(value);
            } else if (!onFailure.test(ClientErrorMapper.cause(thrown))) {
                runner.failed(ClientErrorMapper.cause(thrown));
            }
        } catch (RuntimeException e) {
            refuse(e);
        } finally {
            isRunning = wasRunning;
        }
        drain();
    }

    private void refuse(RuntimeException thrown) {
        if (!protocolErrors.isInstance(thrown) && ClientErrorMapper.known(thrown) == null) {
            throw thrown;
        }
        runner.failed(thrown);
    }

    public boolean isOpen() {
        return isOpen;
    }

    /** Drops the commands that wait, and takes no more. */
    public void end() {
        isOpen = false;
        clear();
    }

    private void clear() {
        backlog.clear();
        backlogBytes = 0;
        if (retainedBytes > 0) {
            retain(-retainedBytes);
        }
        if (isLong) {
            isLong = false;
            context.reading().backlog(false);
        }
    }
}
