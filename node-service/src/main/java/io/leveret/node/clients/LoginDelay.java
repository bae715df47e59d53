package io.leveret.node.clients;

import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.LoginThrottle;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.net.InetAddress;

/**
 * Delays the response to a client that failed to open a connection, as determined by the {@link LoginThrottle}. The
 * throttle limits how many responses are delayed at a time; {@link #cancel} frees the slot when the client disconnects.
 * Used on the connection's event loop.
 */
public final class LoginDelay {
    private final LoginThrottle throttle;
    private final InetAddress address;
    private final SerialExecutor executor;
    private final NodeClock clock;
    private boolean holdsSlot;
    private Cancellable timer = () -> {};

    public LoginDelay(Authenticator authenticator, InetAddress address, SerialExecutor executor, NodeClock clock) {
        this.throttle = authenticator.throttle();
        this.address = address;
        this.executor = executor;
        this.clock = clock;
    }

    /** Like {@link #delay}, for a failed login. The delay grows with the user's failures from this address. */
    public void delayLoginFailure(String user, long baseDelayNanos, Runnable respond, Runnable onLimitReached) {
        delay(baseDelayNanos + throttle.delayNanos(user, address, clock.nanoTime()), respond, onLimitReached);
    }

    /** Delays a response, or runs {@code onLimitReached} immediately if too many are already delayed. */
    public void delay(long nanos, Runnable respond, Runnable onLimitReached) {
        cancel();
        if (nanos == 0) {
            respond.run();
        } else if (throttle.tryReserveSlot(address)) {
            holdsSlot = true;
            timer = executor.schedule(respond, nanos);
        } else {
            onLimitReached.run();
        }
    }

    /** Cancels the delayed response, because the client has disconnected or another response replaces it. */
    public void cancel() {
        timer.cancel();
        if (holdsSlot) {
            holdsSlot = false;
            throttle.releaseSlot(address);
        }
    }
}
