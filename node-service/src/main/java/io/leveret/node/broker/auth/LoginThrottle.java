package io.leveret.node.broker.auth;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Slows down password guessing without affecting other clients. Many clients may share an address, for example behind a
 * load balancer or at one site, so attempts are counted per user and address, and only responses to failed logins are
 * delayed. Deterministic, with the time passed as an argument. Thread-safe; the lock is only held for a map lookup.
 *
 * <p>Delays: the first {@link #FREE_FAILURES} failures of a user from an address add nothing to the usual delay. Each
 * further failure adds {@link #DELAY_STEP_NANOS}, up to {@link #MAX_EXTRA_DELAY_NANOS}, and one failure expires every
 * {@link #FAILURE_DECAY_NANOS}. All users from an address share a further allowance of
 * {@link #FREE_FAILURES_PER_ADDRESS}, which catches an attacker who tries one password with many names.
 *
 * <p>An attacker may also guess over many concurrent connections. After {@link #RATE_LIMIT_THRESHOLD} failures, only
 * {@link #CHECKS_PER_SECOND} passwords per second are checked for that user and address, unless the user has logged in
 * from it before. An attacker therefore cannot lock out clients that share the same address.
 *
 * <p>At most {@link #MAX_DELAYED_PER_ADDRESS} connections per address, and {@link #MAX_DELAYED_CONNECTIONS} in total,
 * may wait for a delayed response. Further connections that fail are closed immediately. The last {@link #MAX_SOURCES}
 * pairs of user and address that failed are tracked, and as many that succeeded. An IPv6 network counts as one address,
 * since its hosts can use any number of addresses.
 */
public final class LoginThrottle {
    /** Number of failures that add no delay, so that a misconfigured application still gets a prompt response. */
    public static final int FREE_FAILURES = 20;

    public static final int FREE_FAILURES_PER_ADDRESS = 200;
    public static final long FAILURE_DECAY_NANOS = TimeUnit.SECONDS.toNanos(3);
    public static final long DELAY_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    public static final long MAX_EXTRA_DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);
    public static final int RATE_LIMIT_THRESHOLD = 60;
    /** Rate limit for password checks. Leaves capacity for valid clients among hundreds with a wrong password. */
    public static final int CHECKS_PER_SECOND = 50;

    /** Limit on delayed connections per address. Far more than a misconfigured application opens, but still cheap. */
    public static final int MAX_DELAYED_PER_ADDRESS = 256;
    /** Total limit on connections that wait for a delayed response. Each costs a few KB. */
    public static final int MAX_DELAYED_CONNECTIONS = 4_096;

    static final int MAX_SOURCES = 10_000;

    private static final String ALL_USERS = "";
    private static final int MAX_USER_LENGTH = 255;
    private static final int IPV6_NETWORK_BYTES = 8;

    private final Map<Source, Attempts> failed = new LruMap<>();
    private final Map<Source, Boolean> trusted = new LruMap<>();
    private final Map<String, Integer> delayedByNetwork = new HashMap<>();
    private int delayedCount;

    /** A user, or all users, at an address or IPv6 network. */
    private record Source(String user, String network) {
        static Source of(String user, InetAddress address) {
            return new Source(
                    user.length() > MAX_USER_LENGTH ? user.substring(0, MAX_USER_LENGTH) : user, networkOf(address));
        }

        static String networkOf(InetAddress address) {
            byte[] bytes = address.getAddress();
            return Arrays.toString(address instanceof Inet6Address ? Arrays.copyOf(bytes, IPV6_NETWORK_BYTES) : bytes);
        }
    }

    private static final class LruMap<V> extends LinkedHashMap<Source, V> {
        private static final long serialVersionUID = 1;

        LruMap() {
            super(16, 0.75f, true);
        }

        @Override
        protected boolean removeEldestEntry(Map.Entry<Source, V> eldest) {
            return size() > MAX_SOURCES;
        }
    }

    private static final class Attempts {
        private final DecayingCounter failures = new DecayingCounter(FAILURE_DECAY_NANOS);
        private final DecayingCounter checks = new DecayingCounter(TimeUnit.SECONDS.toNanos(1) / CHECKS_PER_SECOND);
    }

    /** A counter that decays linearly to 0 over time. */
    private static final class DecayingCounter {
        private final double nanosPerUnit;
        private double value;
        private long updatedAtNanos;

        DecayingCounter(long nanosPerUnit) {
            this.nanosPerUnit = nanosPerUnit;
        }

        double valueAt(long nowNanos) {
            if (value > 0) {
                value = Math.max(0, value - (nowNanos - updatedAtNanos) / nanosPerUnit);
            }
            updatedAtNanos = nowNanos;
            return value;
        }

        void increment(long nowNanos) {
            value = valueAt(nowNanos) + 1;
        }
    }

    /** Returns whether a password may be checked now. After many failures, each check counts towards a rate limit. */
    public synchronized boolean tryAcquireCheck(String user, InetAddress address, long nowNanos) {
        Source source = Source.of(user, address);
        Attempts attempts = failed.get(source);
        if (attempts == null
                || attempts.failures.valueAt(nowNanos) < RATE_LIMIT_THRESHOLD
                || trusted.containsKey(source)) {
            return true;
        }
        if (attempts.checks.valueAt(nowNanos) >= CHECKS_PER_SECOND) {
            return false;
        }
        attempts.checks.increment(nowNanos);
        return true;
    }

    public synchronized void recordSuccess(String user, InetAddress address) {
        trusted.put(Source.of(user, address), true);
    }

    /** Records a failed attempt. {@code user} is empty if the attempt had no user name. */
    public synchronized void recordFailure(String user, InetAddress address, long nowNanos) {
        attemptsFor(user, address).failures.increment(nowNanos);
        if (!user.equals(ALL_USERS)) {
            attemptsFor(ALL_USERS, address).failures.increment(nowNanos);
        }
    }

    private Attempts attemptsFor(String user, InetAddress address) {
        return failed.computeIfAbsent(Source.of(user, address), source -> new Attempts());
    }

    /** Returns the extra delay before a failed login is reported to the client, on top of the fixed delay. */
    public synchronized long delayNanos(String user, InetAddress address, long nowNanos) {
        double excess = Math.max(
                attemptsFor(user, address).failures.valueAt(nowNanos) - FREE_FAILURES,
                attemptsFor(ALL_USERS, address).failures.valueAt(nowNanos) - FREE_FAILURES_PER_ADDRESS);
        return excess <= 0 ? 0 : Math.min(MAX_EXTRA_DELAY_NANOS, (long) (excess * DELAY_STEP_NANOS));
    }

    /**
     * Reserves a slot for a connection whose response is delayed, until {@link #releaseSlot} is called. Returns false
     * if no slot is free, in which case the connection must be closed immediately.
     */
    public synchronized boolean tryReserveSlot(InetAddress address) {
        String network = Source.networkOf(address);
        int networkCount = delayedByNetwork.getOrDefault(network, 0);
        if (networkCount >= MAX_DELAYED_PER_ADDRESS || delayedCount >= MAX_DELAYED_CONNECTIONS) {
            return false;
        }
        delayedByNetwork.put(network, networkCount + 1);
        delayedCount++;
        return true;
    }

    /** Releases a slot when the delay has elapsed or the client has disconnected. */
    public synchronized void releaseSlot(InetAddress address) {
        String network = Source.networkOf(address);
        int networkCount = delayedByNetwork.getOrDefault(network, 0);
        if (networkCount == 0) {
            throw new IllegalStateException("released more often than held");
        }
        if (networkCount == 1) {
            delayedByNetwork.remove(network);
        } else {
            delayedByNetwork.put(network, networkCount - 1);
        }
        delayedCount--;
    }

    /** Returns the number of connections that are waiting for a delayed response. */
    public synchronized int delayedCount() {
        return delayedCount;
    }
}
