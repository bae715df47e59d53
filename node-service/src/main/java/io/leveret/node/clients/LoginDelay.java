package io.leveret.node.clients;

import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.LoginThrottle;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.net.InetAddress;

/**
 * Delays the answer to a client that failed to open a connection, for as long as the {@link LoginThrottle} says. The
 * throttle bounds how many answers are delayed; {@link #forget} frees the place when the client has left. Used on the
 * connection's event loop.
 */
public final class LoginDelay {
    private final LoginThrottle throttle;
    private final InetAddress from;
    private final SerialExecutor executor;
    private final NodeClock clock;
    private boolean isHeld;
    private Cancellable timer = () -> {};

    public LoginDelay(Authenticator authenticator, InetAddress from, SerialExecutor executor, NodeClock clock) {
        this.throttle = authenticator.throttle();
        this.from = from;
        this.executor = executor;
        this.clock = clock;
    }

    /**
     * Delays the answer to a failed login. The delay grows with the failures of the user from the client's address.
     *
     * @param noRoom runs instead, at once, when too many answers are delayed already
     */
    public void holdLogin(String user, long usualNanos, Runnable answer, Runnable noRoom) {
        hold(usualNanos + throttle.delayNanos(user, from, clock.nanoTime()), answer, noRoom);
    }

    /** @param noRoom runs instead, at once, when too many answers are delayed already */
    public void hold(long nanos, Runnable answer, Runnable noRoom) {
        forget();
        if (nanos == 0) {
            answer.run();
        } else if (throttle.hold(from)) {
            isHeld = true;
            timer = executor.schedule(answer, nanos);
        } else {
            noRoom.run();
        }
    }

    /** Drops the answer: the client has left, or another answer replaces it. */
    public void forget() {
        timer.cancel();
        if (isHeld) {
            isHeld = false;
            throttle.release(from);
        }
    }
}
