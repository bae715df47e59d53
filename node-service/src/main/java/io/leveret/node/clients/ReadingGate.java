package io.leveret.node.clients;

import io.leveret.node.runtime.Cancellable;
import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the socket of a connection is read. Used on the connection's event loop. Reading stops while
 *
 * <ul>
 * <li>the {@link PublishWindow} is full, until it is half empty;
 * <li>a publish waits for memory for its copies;
 * <li>pipelined input waits for the login;
 * <li>an alarm blocks the connection;
 * <li>a channel has too many commands waiting, until it has none;
 * <li>a body waits for memory ({@link IncomingBodies});
 * <li>the client has too much unread data ({@link SlowClientMonitor}).
 * </ul>
 *
 * In the first three cases the connection is {@linkplain #isPaused paused}: it also leaves the rest of its last read
 * undecoded. A connection that is closing is always read, because it waits for the client's close-ok.
 */
public final class ReadingGate {
    private final Channel socket;
    private final PublishWindow window;
    /** One listener per channel that is suspended because the connection has too many unconfirmed publishes. */
    private final List<Runnable> windowListeners = new ArrayList<>(0);

    private int fullBacklogCount;
    private int publishesAwaitingCopies;
    /** Number of pending resume tasks. The socket is not read until they have run, or undecoded bytes would pile up. */
    private int scheduledResumes;

    private boolean isReplaying;
    private long stopCount;
    private boolean isBodyWaiting;
    private boolean isAwaitingLogin;
    private boolean isSlowReader;
    private boolean isWindowClosed;
    private boolean isBlocked;
    private boolean isClosing;
    private boolean isReading = true;
    private long publishCount;
    private boolean isLingering;
    private boolean hasDelivered;
    private @Nullable Cancellable pauseTimer;

    ReadingGate(Channel socket, PublishWindow window) {
        this.socket = socket;
        this.window = window;
    }

    long publishCount() {
        return publishCount;
    }

    /** Pauses reading briefly to batch publishes, which {@link #stopCount} ignores. {@code timer} ends the pause. */
    void pause(Cancellable timer) {
        if (pauseTimer == null) {
            pauseTimer = timer;
            updateAutoRead();
        } else {
            timer.cancel();
        }
    }

    void endPause() {
        if (pauseTimer != null) {
            pauseTimer.cancel();
            pauseTimer = null;
            updateAutoRead();
        }
    }

    public void onDelivered() {
        hasDelivered = true;
    }

    /** Whether the client streams publishes without waiting for them, and has no acks that a pause could delay. */
    boolean isOnlyStreaming() {
        return isLingering && !hasDelivered;
    }

    public void onPublished(boolean mayLinger) {
        isLingering = mayLinger;
        publishCount++;
        if (!isWindowClosed && window.isFull()) {
            isWindowClosed = true;
            updateAutoRead();
        }
    }

    public void onWindowReleased() {
        if (isWindowClosed && window.isHalfEmpty()) {
            isWindowClosed = false;
            scheduleResume();
            List.copyOf(windowListeners).forEach(Runnable::run);
        }
    }

    /** Adds a listener that runs whenever the full {@link PublishWindow} has capacity again, until it is removed. */
    public void addWindowListener(Runnable listener) {
        windowListeners.add(listener);
    }

    public void removeWindowListener(Runnable listener) {
        if (windowListeners.remove(listener)) {
            scheduleResume();
        }
    }

    public boolean isWindowClosed() {
        return isWindowClosed;
    }

    /** Called when a publish to many queues starts waiting for memory for its per-queue copies. */
    public void onCopyWaitStarted() {
        publishesAwaitingCopies++;
        updateAutoRead();
    }

    public void onCopyWaitEnded() {
        publishesAwaitingCopies--;
        scheduleResume();
    }

    /** Pauses a connection whose client has sent as much as it may before its login has succeeded. */
    public void pauseUntilLogin() {
        isAwaitingLogin = true;
        updateAutoRead();
    }

    public void onLoggedIn() {
        if (isAwaitingLogin) {
            isAwaitingLogin = false;
            scheduleResume();
        }
    }

    private void scheduleResume() {
        scheduledResumes++;
        window.executor().execute(() -> {
            isReplaying = true;
            replay();
            isReplaying = false;
            scheduledResumes--;
            updateAutoRead();
        });
    }

    /** Whether the connection must stop decoding frames. The remaining bytes are replayed when the pause ends. */
    public boolean isPaused() {
        return !isClosing && (isWindowClosed || publishesAwaitingCopies > 0 || isAwaitingLogin);
    }

    /** Whether flow control is holding back a decoded publish, or bytes that have not been decoded yet. */
    boolean hasPausedInput(boolean hasBufferedBytes) {
        boolean isReplayDue = isWindowClosed || isAwaitingLogin || scheduledResumes > (isReplaying ? 1 : 0);
        return hasWaitingPublish() || (!isClosing && hasBufferedBytes && isReplayDue);
    }

    /** Whether a decoded publish is waiting for capacity in the {@link PublishWindow}, or for memory. */
    boolean hasWaitingPublish() {
        return publishesAwaitingCopies > 0 || !windowListeners.isEmpty();
    }

    boolean isWaitingForMemory() {
        return isBodyWaiting || publishesAwaitingCopies > 0;
    }

    /** Returns the number of times that reading has stopped. */
    long stopCount() {
        return stopCount;
    }

    public void onBacklogChanged(boolean isFull) {
        fullBacklogCount += isFull ? 1 : -1;
        updateAutoRead();
    }

    /** Sets whether a body is waiting for memory. */
    void setBodyWaiting(boolean isWaiting) {
        if (isBodyWaiting != isWaiting) {
            isBodyWaiting = isWaiting;
            updateAutoRead();
        }
    }

    /** Sets whether the client has too much unread data. */
    void setSlowReader(boolean isSlow) {
        isSlowReader = isSlow;
        updateAutoRead();
    }

    void block() {
        isBlocked = true;
        updateAutoRead();
    }

    /** Resumes reading, and decodes the bytes that were buffered when the connection was blocked. */
    void unblock() {
        isBlocked = false;
        updateAutoRead();
        replay();
    }

    /** Passes the undecoded bytes in the buffer to the connection again. */
    public void replay() {
        SocketHandler.replay(socket);
    }

    PublishWindow window() {
        return window;
    }

    public void onClosing() {
        if (isPaused()) {
            scheduleResume();
        }
        isClosing = true;
        updateAutoRead();
    }

    public boolean isBlocked() {
        return isBlocked;
    }

    public boolean isReading() {
        return isReading;
    }

    /** Returns the state for listings: running, flow, blocked, or blocking (an alarm will block the next publish). */
    String listingState(boolean hasAlarm) {
        if (isBlocked) {
            return "blocked";
        } else if (hasAlarm) {
            return "blocking";
        }
        return isReading ? "running" : "flow";
    }

    private void updateAutoRead() {
        boolean wasReading = isReading;
        isReading = isClosing
                || (!isPaused()
                        && scheduledResumes == 0
                        && !isBlocked
                        && !isSlowReader
                        && fullBacklogCount == 0
                        && !isBodyWaiting);
        stopCount += wasReading && !isReading ? 1 : 0;
        socket.config().setAutoRead(isReading && pauseTimer == null);
    }
}
