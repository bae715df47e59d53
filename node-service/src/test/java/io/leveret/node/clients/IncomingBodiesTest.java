package io.leveret.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.vhost.PublishMemory.Charge;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.MessagePool;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IncomingBodiesTest {
    private static final int MIB = 1 << 20;
    private static final int HUGE = 50 * MIB;
    private static final long WAIT_MILLIS = IncomingBodies.MAX_WAIT_SECONDS * 1000L;

    private final ManualExecutor loop = new ManualExecutor();
    /** Publishes have 16 MiB of it. */
    private final MessagePool pool = new MessagePool(() -> 64 * MIB);

    private final List<String> heard = new ArrayList<>();

    private final class Connection {
        final PublishWindow window = new PublishWindow(pool, () -> false, loop);
        final ReadingGate reading = new ReadingGate(new EmbeddedChannel(), window);
        final IncomingBodies bodies = new IncomingBodies(window, loop, reading);

        boolean isDestinationStalled;
        IncomingBodies.Reservation last = IncomingBodies.Reservation.NONE;

        IncomingBodies.Reservation announce(String name, int bytes) {
            IncomingBodies.Reservation reservation = bodies.reserve(bytes, new IncomingBodies.BodyListener() {
                @Override
                public boolean isDestinationStalled() {
                    return isDestinationStalled;
                }

                @Override
                public void onBodyTimedOut(String reason) {
                    heard.add(name + " timed out");
                    last.release();
                }

                @Override
                public void onBodyGranted() {
                    heard.add(name + " granted");
                }

                @Override
                public void onBodyRefused() {
                    heard.add(name + " refused");
                }
            });
            loop.runAll();
            last = reservation;
            return reservation;
        }

        void abandon(IncomingBodies.Reservation reservation) {
            reservation.release();
            window.syncWithPool();
            loop.runAll();
        }
    }

    /** Other clients take all memory for publishes. The first has the overdraft. */
    private List<MessagePool.Share> crowd() {
        List<MessagePool.Share> shares = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            shares.add(pool.share(MessagePool.Use.PUBLISHES));
            shares.get(i).forceAcquire(i == 0 ? 12 * MIB : MIB);
        }
        return shares;
    }

    @Test
    void aBodyKeepsItsMemoryUntilItsPublishIsAnswered() {
        Connection first = new Connection();
        Connection second = new Connection();
        IncomingBodies.Reservation body = first.announce("first", HUGE);
        second.announce("second", HUGE);

        body.release();
        Charge publish = first.window.add(HUGE);
        loop.runAll();

        assertThat(heard).containsExactly("first granted");
        assertThat(second.reading.isReading()).isFalse();

        publish.release();
        loop.runAll();

        assertThat(heard).endsWith("second granted");
        assertThat(second.reading.isReading()).isTrue();
    }

    @Test
    void aLargeBodyWaitsNeitherForAStuckQueueNorForAnotherChannel() {
        Connection connection = new Connection();
        connection.window.add(100_000);
        connection.announce("usual", MIB);

        connection.announce("large", HUGE);

        assertThat(heard).containsExactly("usual granted", "large granted");
    }

    @Test
    void aStalledClientStopsNoOther() {
        new Connection().announce("stalled", HUGE);

        new Connection().announce("usual", MIB);

        assertThat(heard).containsExactly("stalled granted", "usual granted");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 1000})
    void aClientThatStopsOrTricklesLosesItsMemoryOnlyWhenAnotherWaits(int bytesPerSecond) {
        IncomingBodies.Reservation body = new Connection().announce("first", HUGE);
        body.onReceived(200_000);
        loop.advanceMillis(600_000);
        assertThat(heard).containsExactly("first granted");

        IncomingBodies.Reservation next = new Connection().announce("second", HUGE);
        loop.advanceMillis(1000);
        assertThat(heard).endsWith("first timed out", "second granted");

        new Connection().announce("third", HUGE);
        for (int second = 0; second < IncomingBodies.PROGRESS_TIMEOUT_SECONDS; second++) {
            assertThat(heard).endsWith("second granted");
            next.onReceived(bytesPerSecond);
            loop.advanceMillis(1000);
        }
        assertThat(heard).endsWith("second timed out", "third granted");
    }

    @Test
    void aSlowClientKeepsItsMemoryAndDelaysNobody() {
        Connection slow = new Connection();
        IncomingBodies.Reservation body = slow.announce("slow", 12 * MIB);
        Connection fast = new Connection();
        fast.announce("fast", 12 * MIB);
        // Half a minute passes before its first frame is complete.
        for (int second = 1; second <= 30; second++) {
            slow.bodies.onRead(4_200 * second);
            loop.advanceMillis(1000);
        }
        assertThat(heard).containsExactly("slow granted", "fast granted");

        slow.abandon(body);
        fast.abandon(fast.last);
        assertThat(pool.bytes()).isZero();
    }

    @Test
    void aSlowClientThatCannotMoveAsideHasADeadline() {
        pool.share(MessagePool.Use.STALLED).forceAcquire(32 * MIB);
        IncomingBodies.Reservation body = new Connection().announce("slow", 16 * MIB);
        new Connection().announce("waiting", 16 * MIB);

        for (int second = 0; second <= IncomingBodies.MAX_BLOCKING_SECONDS; second++) {
            assertThat(heard).containsExactly("slow granted");
            body.onReceived(second % 4 == 0 ? IncomingBodies.MIN_PROGRESS_BYTES : 0);
            loop.advanceMillis(1000);
        }

        assertThat(heard).endsWith("slow timed out", "waiting granted");
    }

    @Test
    void anInterleavedBodyForAStalledQueueFallsBackToTheMemoryForPublishes() {
        Connection connection = new Connection();
        connection.isDestinationStalled = true;
        IncomingBodies.Reservation first = connection.announce("first", 2 * MIB);
        IncomingBodies.Reservation second = connection.announce("second", 7 * MIB);

        assertThat(heard).containsExactly("first granted", "second granted");
        connection.abandon(first);
        connection.abandon(second);
        assertThat(pool.bytes()).isZero();
    }

    @Test
    void aClientThatIsNotReadKeepsItsMemory() {
        Connection blocked = new Connection();
        blocked.announce("blocked", HUGE);
        blocked.reading.block();
        new Connection().announce("waiting", HUGE);

        loop.advanceMillis(WAIT_MILLIS - 1);

        assertThat(heard).containsExactly("blocked granted");
    }

    @Test
    void bodiesForAStalledQueueWaitApartUntilItRecovers() {
        Connection first = new Connection();
        Connection second = new Connection();
        first.isDestinationStalled = true;
        second.isDestinationStalled = true;
        first.announce("first", 12 * MIB);
        first.reading.block();
        second.announce("second", 12 * MIB);
        Connection healthy = new Connection();
        healthy.abandon(healthy.announce("healthy", 12 * MIB));
        assertThat(heard).containsExactly("first granted", "healthy granted");

        second.isDestinationStalled = false;
        loop.advanceMillis(1000);

        assertThat(heard).endsWith("second granted");
    }

    @Test
    void aBodyWhoseQueueStallsWhileItWaitsPassesItsTurnOn() {
        Connection first = new Connection();
        Connection stalling = new Connection();
        first.announce("first", 12 * MIB);
        stalling.announce("stalling", 12 * MIB);
        new Connection().announce("healthy", 12 * MIB);

        stalling.isDestinationStalled = true;
        first.abandon(first.last);

        assertThat(heard).containsExactly("first granted", "stalling granted", "healthy granted");
        assertThat(pool.bytes(MessagePool.Use.STALLED)).isEqualTo(12 * MIB);
    }

    @Test
    void onlyALargeBodyIsRefusedAfterTheTimeout() {
        List<MessagePool.Share> others = crowd();
        Connection large = new Connection();
        large.announce("large", 2 * MIB);
        new Connection().announce("usual", MIB);
        new Connection().announce("small", MessagePool.SMALL_BYTES);

        loop.advanceMillis(WAIT_MILLIS - 1);
        assertThat(heard).containsExactly("small granted");
        loop.advanceMillis(WAIT_MILLIS);
        assertThat(heard).containsExactly("small granted", "large refused");
        assertThat(large.reading.isReading()).isTrue();

        others.forEach(MessagePool.Share::close);
        loop.runAll();
        assertThat(heard).endsWith("large refused", "usual granted");
    }

    @Test
    void interleavedBodiesNeverWaitForEachOther() {
        List<MessagePool.Share> others = crowd();
        Connection connection = new Connection();
        for (int i = 0; i < IncomingBodies.MAX_REGULAR_TOTAL_BYTES / MIB; i++) {
            connection.announce("usual", MIB);
        }
        connection.announce("one more", MIB);
        assertThat(heard).isEmpty();

        others.get(0).close();
        loop.runAll();

        assertThat(heard).hasSize(9).containsOnly("usual granted", "one more refused");
        assertThat(connection.reading.isReading()).isTrue();
    }

    @Test
    void aBodyThatIsAbandonedWhileItWaitsPassesItsTurnOn() {
        Connection first = new Connection();
        Connection leaving = new Connection();
        IncomingBodies.Reservation body = first.announce("first", HUGE);
        IncomingBodies.Reservation abandoned = leaving.announce("abandoned", HUGE);
        new Connection().announce("last", HUGE);

        leaving.abandon(abandoned);
        first.abandon(body);

        assertThat(heard).containsExactly("first granted", "last granted");
        assertThat(leaving.reading.isReading()).isTrue();
    }

    @Test
    void aGrantThatComesTooLateIsReturned() {
        MessagePool.Share other = pool.share(MessagePool.Use.PUBLISHES);
        other.forceAcquire(HUGE);
        Connection connection = new Connection();
        IncomingBodies.Reservation body = connection.announce("late", HUGE);

        other.close();
        connection.abandon(body);

        assertThat(heard).isEmpty();
        assertThat(pool.bytes()).isZero();
        assertThat(connection.reading.isReading()).isTrue();
    }
}
