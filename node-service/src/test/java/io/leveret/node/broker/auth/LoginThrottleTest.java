package io.leveret.node.broker.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LoginThrottleTest {
    private final LoginThrottle throttle = new LoginThrottle();
    /** As good a start as any: the clock may be negative. */
    private long now = -5;

    private static InetAddress address(int i) {
        try {
            return InetAddress.getByAddress(new byte[] {10, (byte) (i >> 16), (byte) (i >> 8), (byte) i});
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    private long failed(String user, InetAddress from) {
        throttle.recordFailure(user, from, now);
        return throttle.delayNanos(user, from, now);
    }

    private void fail(String user, int times) {
        for (int i = 0; i < times; i++) {
            failed(user, address(1));
        }
    }

    @Test
    void theFirstFailuresAreFreeAndLaterOnesCostMoreAndMore() {
        for (int i = 0; i < LoginThrottle.FREE_FAILURES; i++) {
            assertThat(failed("u", address(1))).isZero();
        }
        assertThat(failed("u", address(1))).isEqualTo(LoginThrottle.DELAY_STEP_NANOS);
        assertThat(failed("u", address(1))).isEqualTo(2 * LoginThrottle.DELAY_STEP_NANOS);
        fail("u", 100);
        assertThat(failed("u", address(1))).isEqualTo(LoginThrottle.MAX_EXTRA_DELAY_NANOS);
        assertThat(failed("u", address(2))).as("another address").isZero();
        assertThat(failed("other", address(1))).as("another user").isZero();
    }

    @Test
    void whatIsLongAgoIsForgiven() {
        fail("u", LoginThrottle.FREE_FAILURES + 2);
        now += 2 * LoginThrottle.FAILURE_DECAY_NANOS;
        assertThat(failed("u", address(1))).isEqualTo(LoginThrottle.DELAY_STEP_NANOS);
        now += TimeUnit.HOURS.toNanos(1);
        for (int i = 0; i < LoginThrottle.FREE_FAILURES; i++) {
            assertThat(failed("u", address(1))).isZero();
        }
    }

    @Test
    void whoTriesManyNamesIsSlowedDownToo() {
        for (int i = 0; i < LoginThrottle.FREE_FAILURES_PER_ADDRESS; i++) {
            assertThat(failed("u" + i, address(1))).isZero();
        }
        assertThat(failed("one more", address(1))).isEqualTo(LoginThrottle.DELAY_STEP_NANOS);
        assertThat(failed("one more", address(2))).isZero();
    }

    @Test
    void aGuesserGetsSoManyPasswordsCheckedOverAnyNumberOfConnections() {
        fail("u", LoginThrottle.RATE_LIMIT_THRESHOLD);
        int checked = 0;
        for (int i = 0; i < 100_000; i++) {
            now += TimeUnit.MICROSECONDS.toNanos(100);
            if (throttle.tryAcquireCheck("u", address(1), now)) {
                checked++;
                throttle.recordFailure("u", address(1), now);
            }
        }
        assertThat(checked).isBetween(10 * LoginThrottle.CHECKS_PER_SECOND, 12 * LoginThrottle.CHECKS_PER_SECOND);
        assertThat(throttle.tryAcquireCheck("other", address(1), now)).isTrue();
        assertThat(throttle.tryAcquireCheck("u", address(2), now)).isTrue();
    }

    @Test
    void whoHasLoggedInFromThereBeforeIsNotLockedOutByAGuesser() {
        throttle.recordSuccess("u", address(1));
        fail("u", 10_000);
        for (int i = 0; i < 10_000; i++) {
            assertThat(throttle.tryAcquireCheck("u", address(1), now)).isTrue();
        }
    }

    @Test
    void anAddressHasSoManyPlacesToWait() {
        for (int i = 0; i < LoginThrottle.MAX_DELAYED_PER_ADDRESS; i++) {
            assertThat(throttle.tryReserveSlot(address(1))).isTrue();
        }
        assertThat(throttle.tryReserveSlot(address(1))).isFalse();
        assertThat(throttle.tryReserveSlot(address(2))).isTrue();
        throttle.releaseSlot(address(1));
        assertThat(throttle.tryReserveSlot(address(1))).isTrue();
    }

    @Test
    void allAddressesTogetherHaveSoManyPlaces() {
        for (int i = 0; i < LoginThrottle.MAX_DELAYED_CONNECTIONS; i++) {
            assertThat(throttle.tryReserveSlot(address(i))).isTrue();
        }
        assertThat(throttle.tryReserveSlot(address(LoginThrottle.MAX_DELAYED_CONNECTIONS)))
                .isFalse();
        assertThat(throttle.delayedCount()).isEqualTo(LoginThrottle.MAX_DELAYED_CONNECTIONS);
        throttle.releaseSlot(address(0));
        assertThat(throttle.tryReserveSlot(address(LoginThrottle.MAX_DELAYED_CONNECTIONS)))
                .isTrue();
    }

    @Test
    void aNetworkOfIpv6IsOneAddress() throws UnknownHostException {
        for (int i = 0; i < LoginThrottle.FREE_FAILURES; i++) {
            failed("u", InetAddress.getByName("2001:db8:0:1::" + Integer.toHexString(i)));
        }
        assertThat(failed("u", InetAddress.getByName("2001:db8:0:1:ffff::1")))
                .isEqualTo(LoginThrottle.DELAY_STEP_NANOS);
        assertThat(failed("u", InetAddress.getByName("2001:db8:0:2::1"))).isZero();
    }

    @Test
    void onlyTheLastSourcesAreRememberedAndFailuresForgetNoSuccess() {
        throttle.recordSuccess("u", address(1));
        fail("u", LoginThrottle.RATE_LIMIT_THRESHOLD);
        for (int i = 0; i < LoginThrottle.MAX_SOURCES; i++) {
            throttle.recordFailure("name " + i, address(2), now);
        }
        assertThat(throttle.delayNanos("u", address(1), now)).isZero();
        fail("u", 10_000);
        assertThat(throttle.tryAcquireCheck("u", address(1), now)).isTrue();
    }
}
