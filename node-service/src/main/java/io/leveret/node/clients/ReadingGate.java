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
 *   <li>the {@link PublishWindow} is full, until it is half empty;
 *   <li>a publish waits for memory for its copies;
 *   <li>an alarm blocks the connection;
 *   <li>a channel has too many commands waiting, until it has none;
 *   <li>a body waits for memory ({@link IncomingBodies});
 *   <li>the client leaves too much unread ({@link SlowClientMonitor}).
 * </ul>
 *
 * In the first two cases the connection is {@linkplain #isPaused paused}: it also leaves the rest of its last read undecoded.
 * A connection that is closing is always read, because it waits for the client's close-ok.
 */
public final class ReadingGate {
    private final Channel socket;
    private final PublishWindow window;
    /** One for each channel that is suspended until the window opens. */
    private final List<Runnable> windowListeners = new ArrayList<>(0);

    private int longBacklogs;
    private int publishesAwaitingCopies;
    /** The socket is not read until these have run, or undecoded bytes would pile up. */
    private int scheduledResumes;

    private boolean isReplaying;
    private long stops;
    private boolean isBodyWaiting;
    private boolean isUnread;
    private boolean isWindowShut;
    private boolean isBlocked;
    private boolean isClosing;
    private boolean isReading = true;
    private long publishes;
    private @Nullable Cancellable pause;

    public ReadingGate(Channel socket, PublishWindow window) {
        this.socket = socket;
        this.window = window;
    }

    /** The number of publishes so far. */
    long publishes() {
        return publishes;
    }

    /** Begins a pause of {@link ReadCoalescer}, which is too short to count as a stop. @param timer ends it at the latest */
    void pause(Cancellable timer) {
        if (pause == null) {
            pause = timer;
            update();
        } else {
            timer.cancel();
        }
    }

    void endPause() {
        if (pause != null) {
            pause.cancel();
            pause = null;
            update();
        }
    }

    public void published() {
        publishes++;
        if (!isWindowShut && window.isFull()) {
            isWindowShut = true;
            update();
        }
    }

    public void answered() {
        if (isWindowShut && window.isHalfEmpty()) {
            isWindowShut = false;
            scheduleResume();
            List.copyOf(windowListeners).forEach(Runnable::run);
        }
    }

    /** Registers a publish that waits for the window. The listener runs whenever the window opens, until it is removed. */
    public void addWindowListener(Runnable listener) {
        windowListeners.add(listener);
    }

    public void removeWindowListener(Runnable listener) {
        if (windowListeners.remove(listener)) {
            scheduleResume();
        }
    }

    public boolean isWindowShut() {
        return isWindowShut;
    }

    /** A publish starts to wait for memory for its copies. */
    public void onCopyWaitStarted() {
        publishesAwaitingCopies++;
        update();
    }

    public void onCopyWaitEnded() {
        publishesAwaitingCopies--;
        scheduleResume();
    }

    private void scheduleResume() {
        scheduledResumes++;
        window.executor().execute(() -> {
            isReplaying = true;
            readAgain();
            isReplaying = false;
            scheduledResumes--;
            update();
        });
    }

    /** Whether the connection must not decode further frames. It gets the remaining bytes again when the pause ends. */
    public boolean isPaused() {
        return !isClosing && (isWindowShut || publishesAwaitingCopies > 0);
    }

    /** Whether a pause holds back a publish, or the bytes that are left in the buffer. */
    public boolean hasPausedInput(boolean hasBufferedBytes) {
        boolean isReplayDue = isWindowShut || scheduledResumes > (isReplaying ? 1 : 0);
        return hasWaitingPublish() || (!isClosing && hasBufferedBytes && isReplayDue);
    }

    /** Whether a decoded publish waits for the window, or for memory for its copies. */
    boolean hasWaitingPublish() {
        return publishesAwaitingCopies > 0 || !windowListeners.isEmpty();
    }

    boolean isWaitingForMemory() {
        return isBodyWaiting || publishesAwaitingCopies > 0;
    }

    /** How often reading has stopped. */
    long stops() {
        return stops;
    }

    public void backlog(boolean isLong) {
        longBacklogs += isLong ? 1 : -1;
        update();
    }

    /** A body begins (true) or ends to wait for memory. */
    void awaitMemory(boolean isWaiting) {
        if (isBodyWaiting != isWaiting) {
            isBodyWaiting = isWaiting;
            update();
        }
    }

    /** The client leaves too much unread (true), or no longer does. */
    void unread(boolean isMuch) {
        isUnread = isMuch;
        update();
    }

    void block() {
        isBlocked = true;
        update();
    }

    /** The connection gets what it had read before it was blocked. */
    void unblock() {
        isBlocked = false;
        update();
        readAgain();
    }

    /** The connection gets the bytes again that it has left in the buffer. */
    public void readAgain() {
        SocketHandler.replay(socket);
    }

    PublishWindow window() {
        return window;
    }

    public void closing() {
        if (isPaused()) {
            scheduleResume();
        }
        isClosing = true;
        update();
    }

    public boolean isBlocked() {
        return isBlocked;
    }

    public boolean isReading() {
        return isReading;
    }

    /**
     * The state of a running connection for listings: running, blocking, blocked or flow.
     *
     * @param isAlarmed whether there is an alarm, which blocks the connection at its next publish
     */
    public String shown(boolean isAlarmed) {
        if (isBlocked) {
            return "blocked";
        } else if (isAlarmed) {
            return "blocking";
        }
        return isReading ? "running" : "flow";
    }

    private void update() {
        boolean wasReading = isReading;
        isReading = isClosing
                || (!isPaused()
                        && scheduledResumes == 0
                        && !isBlocked
                        && !isUnread
                        && longBacklogs == 0
                        && !isBodyWaiting);
        stops += wasReading && !isReading ? 1 : 0;
        socket.config().setAutoRead(isReading && pause == null);
    }
}
