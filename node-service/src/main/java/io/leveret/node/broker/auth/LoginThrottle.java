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
 * adds {@link #STEP_NANOS}, up to {@link #EXTRA_NANOS_MAX}, and {@link #FORGIVEN_NANOS} take one failure away. All users
 * from an address together have {@link #FREE_FAILURES_OF_ADDRESS}, for somebody who tries one password with many names.
 *
 * <p>Somebody may guess over many connections at a time. After {@link #PACED_FAILURES} only {@link #CHECKS_PER_SECOND}
 * passwords for this user from this address are checked, unless the user has logged in from there before. So an attacker
 * cannot lock out the clients that share his address.
 *
 * <p>Bounds: an address may have {@link #HELD_PER_ADDRESS_MAX} connections whose answer waits, all together {@link
 * #HELD_MAX}. Further ones that fail are closed at once. Of users with their addresses, the last {@link #SOURCES_MAX}
 * that failed are remembered, and as many that succeeded. A network of IPv6 counts as one address, since its hosts have
 * as many as they like.
 */
public final class LoginThrottle {
    /** An application with a wrong password should get its answer as quickly as usual. */
    public static final int FREE_FAILURES = 20;

    public static final int FREE_FAILURES_OF_ADDRESS = 200;
    public static final long FORGIVEN_NANOS = TimeUnit.SECONDS.toNanos(3);
    public static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    public static final long EXTRA_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
    public static final int PACED_FAILURES = 60;
    /** Enough for clients that connect at the same time as hundreds with a wrong password. */
    public static final int CHECKS_PER_SECOND = 50;

    /** Far more than an application with a wrong password has, few enough to cost nothing. */
    public static final int HELD_PER_ADDRESS_MAX = 256;
    /** A waiting connection costs a few KB. */
    public static final int HELD_MAX = 4_096;

    static final int SOURCES_MAX = 10_000;

    private static final String ALL_USERS = "";
    private static final int USER_LENGTH_MAX = 255;
    private static final int IPV6_NETWORK_BYTES = 8;

    private final Map<Source, Attempts> failing = new LruMap<>();
    private final Map<Source, Boolean> known = new LruMap<>();
    private final Map<String, Integer> heldByNetwork = new HashMap<>();
    private int held;

    /** A user, or all, at an address or in a network. */
    private record Source(String user, String network) {
        static Source of(String user, InetAddress from) {
            return new Source(
                    user.length() > USER_LENGTH_MAX ? user.substring(0, USER_LENGTH_MAX) : user, networkOf(from));
        }

        static String networkOf(InetAddress address) {
            byte[] all = address.getAddress();
            return Arrays.toString(address instanceof Inet6Address ? Arrays.copyOf(all, IPV6_NETWORK_BYTES) : all);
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
            return size() > SOURCES_MAX;
        }
    }

    private static final class Attempts {
        private final DecayingCounter failures = new DecayingCounter(FORGIVEN_NANOS);
        private final DecayingCounter checks = new DecayingCounter(TimeUnit.SECONDS.toNanos(1) / CHECKS_PER_SECOND);
    }

    /** A number that falls with time, down to 0. */
    private static final class DecayingCounter {
        private final double nanosPerUnit;
        private double level;
        private long seenNanos;

        DecayingCounter(long nanosPerUnit) {
            this.nanosPerUnit = nanosPerUnit;
        }

        double at(long nowNanos) {
            if (level > 0) {
                level = Math.max(0, level - (nowNanos - seenNanos) / nanosPerUnit);
            }
            seenNanos = nowNanos;
            return level;
        }

        void add(long nowNanos) {
            level = at(nowNanos) + 1;
        }
    }

    /** Whether to check a password of this user from this address now. */
    public synchronized boolean mayTry(String user, InetAddress from, long nowNanos) {
        Source source = Source.of(user, from);
        Attempts attempts = failing.get(source);
        if (attempts == null || attempts.failures.at(nowNanos) < PACED_FAILURES || known.containsKey(source)) {
            return true;
        }
        if (attempts.checks.at(nowNanos) >= CHECKS_PER_SECOND) {
            return false;
        }
        attempts.checks.add(nowNanos);
        return true;
    }

    /** The user has logged in from this address. */
    public synchronized void succeeded(String user, InetAddress from) {
        known.put(Source.of(user, from), true);
    }

    /** An attempt has failed. @param user empty when it named none */
    public synchronized void failed(String user, InetAddress from, long nowNanos) {
        attempts(user, from).failures.add(nowNanos);
        if (!user.equals(ALL_USERS)) {
            attempts(ALL_USERS, from).failures.add(nowNanos);
        }
    }

    private Attempts attempts(String user, InetAddress from) {
        return failing.computeIfAbsent(Source.of(user, from), source -> new Attempts());
    }

    /** By how much to delay the answer to a failed login beyond the usual delay. */
    public synchronized long delayNanos(String user, InetAddress from, long nowNanos) {
        double over = Math.max(
                attempts(user, from).failures.at(nowNanos) - FREE_FAILURES,
                attempts(ALL_USERS, from).failures.at(nowNanos) - FREE_FAILURES_OF_ADDRESS);
        return over <= 0 ? 0 : Math.min(EXTRA_NANOS_MAX, (long) (over * STEP_NANOS));
    }

    /**
     * Reserves a place for a connection whose answer waits. {@link #release} gives it back. @return false when there is
     * none: the connection is to be closed at once
     */
    public synchronized boolean hold(InetAddress from) {
        String network = Source.networkOf(from);
        int heldHere = heldByNetwork.getOrDefault(network, 0);
        if (heldHere >= HELD_PER_ADDRESS_MAX || held >= HELD_MAX) {
            return false;
        }
        heldByNetwork.put(network, heldHere + 1);
        held++;
        return true;
    }

    /** The wait is over, or the client has left. */
    public synchronized void release(InetAddress from) {
        String network = Source.networkOf(from);
        int heldHere = heldByNetwork.getOrDefault(network, 0);
        if (heldHere == 0) {
            throw new IllegalStateException("released more often than held");
        }
        if (heldHere == 1) {
            heldByNetwork.remove(network);
        } else {
            heldByNetwork.put(network, heldHere - 1);
        }
        held--;
    }

    /** How many connections wait. */
    public synchronized int held() {
        return held;
    }
}
