package io.leveret.node.amqp.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LargeBodiesTest {
    private static final int MIB = 1 << 20;

    private final ManualExecutor loop = new ManualExecutor();
    private final PublishBacklog intake = new PublishBacklog(Long.MAX_VALUE, Long.MAX_VALUE, () -> false);
    private final LargeBodies bodies = new LargeBodies(100 * MIB, intake, loop);
    private final PublishWindow window = new PublishWindow(intake.share());
    private final List<String> heard = new ArrayList<>();

    private LargeBodies.Claim claim(String name, int mebibytes, boolean mayWait) {
        LargeBodies.Claim claim = bodies.claim((long) mebibytes * MIB, mayWait, new LargeBodies.Claimant() {
            @Override
            public SerialExecutor executor() {
                return loop;
            }

            @Override
            public void granted() {
                heard.add(name + " granted");
            }

            @Override
            public void refused() {
                heard.add(name + " refused");
            }
        });
        loop.runAll();
        return claim;
    }

    @Test
    void claimsAreGrantedInOrderWhenMemoryIsFree() {
        LargeBodies.Claim first = claim("first", 60, true);
        claim("second", 60, true);
        claim("third", 10, true);
        assertThat(heard).containsExactly("first granted");
        first.release();
        loop.runAll();
        assertThat(heard).containsExactly("first granted", "second granted", "third granted");
    }

    @Test
    void oneBodyMayExceedTheBound() {
        LargeBodies.Claim huge = claim("huge", 120, true);
        claim("next", 2, true);
        assertThat(heard).containsExactly("huge granted");
        huge.release();
        loop.runAll();
        assertThat(heard).containsExactly("huge granted", "next granted");
    }

    @Test
    void unansweredPublishesCountToo() {
        PublishBacklog.Share share = intake.share();
        share.add(90L * MIB);
        claim("one", 20, true);
        assertThat(heard).isEmpty();
        share.remove(90L * MIB);
        loop.advanceMillis(50);
        assertThat(heard).containsExactly("one granted");
    }

    @Test
    void aClaimIsRefusedAtOnceOrAfterTheTimeout() {
        claim("first", 100, true);
        claim("impatient", 10, false);
        assertThat(heard).containsExactly("first granted", "impatient refused");
        claim("patient", 10, true);
        loop.advanceMillis(LargeBodies.WAIT_NANOS_MAX / 1_000_000 - 1_000);
        assertThat(heard).hasSize(2);
        loop.advanceMillis(2_000);
        assertThat(heard).endsWith("patient refused");
    }

    @Test
    void aConnectionIsNotReadWhileItsLargeBodyWaitsAndASecondOneIsRefused() {
        EmbeddedChannel socket = new EmbeddedChannel();
        ReadingGate reading = new ReadingGate(socket, window);
        BodyBudget budget = budget(reading);
        LargeBodies.Claim other = claim("other", 90, true);
        BodyBudget.Reservation first = budget.reserve(50 * MIB, listener("first"));
        loop.runAll();
        assertThat(reading.isReading()).isFalse();
        BodyBudget.Reservation second = budget.reserve(50 * MIB, listener("second"));
        loop.runAll();
        assertThat(heard).containsExactly("other granted", "second refused");
        second.release();
        other.release();
        loop.runAll();
        assertThat(heard).endsWith("first granted");
        assertThat(reading.isReading()).isTrue();
        BodyBudget.Reservation third = budget.reserve(80 * MIB, listener("third"));
        loop.runAll();
        assertThat(heard).endsWith("third refused");
        assertThat(reading.isReading()).isTrue();
        third.release();
        first.release();
        loop.runAll();
        budget.reserve(80 * MIB, listener("fourth")).release();
        loop.runAll();
        assertThat(reading.isReading()).isTrue();
        claim("last", 100, false);
        assertThat(heard).endsWith("last granted");
    }

    @Test
    void smallBodiesOfOneConnectionAreBoundedTogether() {
        BodyBudget budget = budget(new ReadingGate(new EmbeddedChannel(), window));
        claim("all", 100, true);
        for (int i = 0; i < BodyBudget.SMALL_BYTES_MAX / MIB; i++) {
            budget.reserve(MIB, listener("small"));
        }
        loop.runAll();
        assertThat(heard).hasSize(9).containsOnly("all granted", "small granted");
        budget.reserve(MIB, listener("one more"));
        loop.advanceMillis(LargeBodies.WAIT_NANOS_MAX / 1_000_000 + 1_000);
        assertThat(heard).endsWith("one more refused");
    }

    private BodyBudget budget(ReadingGate reading) {
        return new BodyBudget(bodies, new MediumBodies(100 * MIB), loop, reading, window);
    }

    private BodyBudget.BodyListener listener(String name) {
        return new BodyBudget.BodyListener() {
            @Override
            public void bodyGranted() {
                heard.add(name + " granted");
            }

            @Override
            public void bodyRefused() {
                heard.add(name + " refused");
            }
        };
    }
}
