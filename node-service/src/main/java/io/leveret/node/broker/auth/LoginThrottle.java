package io.leveret.node.broker.auth;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Slows down those who guess passwords, and nobody else. Many clients may share an address: those behind a load
 * balancer, or of one site. So attempts count for the user and the address together, and only answers to failed logins
 * are delayed. Pure but for its lock, which is held for a look into a map; time is an argument. Any thread.
 *
 * <p>Delays: up to {@link #FREE_FAILURES} of a user from an address nothing is added to the usual wait. Each further one
 * adds {@link #DELAY_STEP_NANOS}, up to {@link #MAX_EXTRA_DELAY_NANOS}, and {@link #FAILURE_DECAY_NANOS} take one failure away. All users
 * from an address together have {@link #FREE_FAILURES_PER_ADDRESS}, for somebody who tries one password with many names.
 *
 * <p>Somebody may guess over many connections at a time. After {@link #RATE_LIMIT_THRESHOLD} only {@link #CHECKS_PER_SECOND}
 * passwords for this user from this address are checked, unless the user has logged in from there before. So an attacker
 * cannot lock out the clients that share his address.
 *
 * <p>Bounds: an address may have {@link #MAX_DELAYED_PER_ADDRESS} connections whose answer waits, all together {@link
 * #MAX_DELAYED_CONNECTIONS}. Further ones that fail are closed at once. Of users with their addresses, the last {@link #MAX_SOURCES}
 * that failed are remembered, and as many that succeeded. A network of IPv6 counts as one address, since its hosts have
 * as many as they like.
 */
public final class LoginThrottle {
    /** An application with a wrong password should get its answer as quickly as usual. */
    public static final int FREE_FAILURES = 20;

    public static final int FREE_FAILURES_PER_ADDRESS = 200;
    public static final long FAILURE_DECAY_NANOS = TimeUnit.SECONDS.toNanos(3);
    public static final long DELAY_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    public static final long MAX_EXTRA_DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);
    public static final int RATE_LIMIT_THRESHOLD = 60;
    /** Enough for clients that connect at the same time as hundreds with a wrong password. */
    public static final int CHECKS_PER_SECOND = 50;

    /** Far more than an application with a wrong password has, few enough to cost nothing. */
    public static final int MAX_DELAYED_PER_ADDRESS = 256;
    /** A waiting connection costs a few KB. */
    public static final int MAX_DELAYED_CONNECTIONS = 4_096;

    static final int MAX_SOURCES = 10_000;

    private static final String ALL_USERS = "";
    private static final int MAX_USER_LENGTH = 255;
    private static final int IPV6_NETWORK_BYTES = 8;

    private final Map<Source, Attempts> failedSources = new LruMap<>();
    private final Map<Source, Boolean> trustedSources = new LruMap<>();
    private final Map<String, Integer> delayedByNetwork = new HashMap<>();
    private int delayedCount;

    /** A user, or all, at an address or in a network. */
    private record Source(String user, String network) {
        static Source of(String user, InetAddress clientAddress) {
            return new Source(
                    user.length() > MAX_USER_LENGTH ? user.substring(0, MAX_USER_LENGTH) : user,
                    networkOf(clientAddress));
        }

        static String networkOf(InetAddress address) {
            byte[] addressBytes = address.getAddress();
            return Arrays.toString(
                    address instanceof Inet6Address ? Arrays.copyOf(addressBytes, IPV6_NETWORK_BYTES) : addressBytes);
        }
    }

    /** The sources that were used last. */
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

    /** A number that falls with time, down to 0. */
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

    /** Whether to check a password of this user from this address now. */
    public synchronized boolean tryAcquireCheck(String user, InetAddress clientAddress, long nowNanos) {
        Source source = Source.of(user, clientAddress);
        Attempts attempts = failedSources.get(source);
        if (attempts == null
                || attempts.failures.valueAt(nowNanos) < RATE_LIMIT_THRESHOLD
                || trustedSources.containsKey(source)) {
            return true;
        }
        if (attempts.checks.valueAt(nowNanos) >= CHECKS_PER_SECOND) {
            return false;
        }
        attempts.checks.increment(nowNanos);
        return true;
    }

    /** The user has logged in from this address. */
    public synchronized void recordSuccess(String user, InetAddress clientAddress) {
        trustedSources.put(Source.of(user, clientAddress), true);
    }

    /** An attempt has failed. @param user empty when it named none */
    public synchronized void recordFailure(String user, InetAddress clientAddress, long nowNanos) {
        attemptsFor(user, clientAddress).failures.increment(nowNanos);
        if (!user.equals(ALL_USERS)) {
            attemptsFor(ALL_USERS, clientAddress).failures.increment(nowNanos);
        }
    }

    private Attempts attemptsFor(String user, InetAddress clientAddress) {
        return failedSources.computeIfAbsent(Source.of(user, clientAddress), source -> new Attempts());
    }

    /** By how much to delay the answer to a failed login beyond the usual delay. */
    public synchronized long delayNanos(String user, InetAddress clientAddress, long nowNanos) {
        double excessFailures = Math.max(
                attemptsFor(user, clientAddress).failures.valueAt(nowNanos) - FREE_FAILURES,
                attemptsFor(ALL_USERS, clientAddress).failures.valueAt(nowNanos) - FREE_FAILURES_PER_ADDRESS);
        return excessFailures <= 0 ? 0 : Math.min(MAX_EXTRA_DELAY_NANOS, (long) (excessFailures * DELAY_STEP_NANOS));
    }

    /**
     * Reserves a place for a connection whose answer waits. {@link #releaseSlot} gives it back. @return false when there is
     * none: the connection is to be closed at once
     */
    public synchronized boolean tryReserveSlot(InetAddress clientAddress) {
        String network = Source.networkOf(clientAddress);
        int networkCount = delayedByNetwork.getOrDefault(network, 0);
        if (networkCount >= MAX_DELAYED_PER_ADDRESS || delayedCount >= MAX_DELAYED_CONNECTIONS) {
            return false;
        }
        delayedByNetwork.put(network, networkCount + 1);
        delayedCount++;
        return true;
    }

    /** The wait is over, or the client has left. */
    public synchronized void releaseSlot(InetAddress clientAddress) {
        String network = Source.networkOf(clientAddress);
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

    /** How many connections wait. */
    public synchronized int delayedCount() {
        return delayedCount;
    }
}
