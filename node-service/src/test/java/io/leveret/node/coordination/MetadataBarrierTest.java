package io.leveret.node.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.LogPoint;
import io.leveret.node.cluster.peer.NettyPeerTransport;
import io.leveret.node.cluster.peer.PeerConfig;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.HeldTimers;
import io.leveret.node.runtime.SecureRandomness;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MetadataBarrierTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");

    private final Queue<String> fatal = new ConcurrentLinkedQueue<>();
    private final End a = new End(A, B);
    private final End b = new End(B, A);

    /** One node. The test decides when it has applied the metadata. */
    private final class End {
        final EventLoops loops = new EventLoops(2, (what, cause) -> fatal.add(what + ": " + cause));
        final NettyPeerTransport transport;
        final Queue<CompletableFuture<String>> asked = new ConcurrentLinkedQueue<>();
        final HeldTimers timers = new HeldTimers(loops.next(), false);
        final MetadataBarrier barrier;
        final int port;
        volatile boolean isOtherUp = true;

        End(NodeName name, NodeName other) {
            transport = new NettyPeerTransport(
                    new PeerConfig(name, 1, new InetSocketAddress("127.0.0.1", 0), "secret".getBytes(UTF_8), 10_000),
                    loops,
                    new SecureRandomness());
            barrier = new MetadataBarrier(
                    () -> isOtherUp ? List.of(other) : List.of(),
                    () -> new LogPoint(0, 1, 2),
                    point -> {
                        assertThat(point).isEqualTo(new LogPoint(0, 1, 2));
                        CompletableFuture<String> applied = new CompletableFuture<>();
                        asked.add(applied);
                        return applied;
                    },
                    transport,
                    timers);
            port = transport.start();
        }

        void know(NodeName name, End other) {
            transport.members(Map.of(name, new InetSocketAddress("127.0.0.1", other.port)));
        }
    }

    @AfterEach
    void noFaultAndClosed() {
        List.of(a, b).forEach(each -> each.transport.close());
        List.of(a, b).forEach(each -> each.loops.close());
        assertThat(fatal).isEmpty();
    }

    private void link() {
        b.know(A, a);
        a.know(B, b);
        await().until(() -> a.transport.link(B) != null && b.transport.link(A) != null);
    }

    private CompletableFuture<?> known() {
        return a.barrier.appliedByAll().toCompletableFuture();
    }

    private CompletableFuture<String> asked() {
        return await().until(b.asked::poll, asked -> asked != null);
    }

    @Test
    void waitsForAPeerThatIsBehind() {
        link();
        CompletableFuture<?> known = known();
        CompletableFuture<String> applied = asked();
        assertThat(known).isNotDone();
        applied.complete("applied");
        await().until(known::isDone);
        await().untilAsserted(() -> assertThat(a.timers.held).isEmpty());
    }

    @Test
    void laterCallersWaitForANewRequest() {
        link();
        CompletableFuture<?> first = known();
        CompletableFuture<String> ofFirst = asked();
        CompletableFuture<?> second = known();
        CompletableFuture<?> third = known();
        ofFirst.complete("applied");
        await().until(first::isDone);
        CompletableFuture<String> ofOthers = asked();
        assertThat(second).isNotDone();
        assertThat(third).isNotDone();
        ofOthers.complete("applied");
        await().until(() -> second.isDone() && third.isDone());
        assertThat(b.asked).isEmpty();
    }

    @Test
    void waitsForASilentPeerOnlyUntilTheTimeout() {
        link();
        CompletableFuture<?> known = known();
        asked();
        assertThat(known).isNotDone();
        HeldTimers.Timer timer = a.timers.held.remove();
        assertThat(timer.nanos()).isEqualTo(TimeUnit.SECONDS.toNanos(5));
        a.timers.execute(timer.task());
        await().until(known::isDone);
        assertThat(known).isNotCompletedExceptionally();
    }

    @Test
    void doesNotWaitForAPeerThatReportsAFailure() {
        link();
        CompletableFuture<?> known = known();
        asked().completeExceptionally(new IllegalStateException("no majority"));
        await().until(known::isDone);
        assertThat(known).isNotCompletedExceptionally();
    }

    @Test
    void waitsForTheLinkOfAPeerThatHasJustRestarted() {
        CompletableFuture<?> known = known();
        HeldTimers.Timer retry = retry();

        link();
        assertThat(known).isNotDone();
        a.timers.execute(retry.task());
        asked().complete("applied");

        await().until(known::isDone);
    }

    @Test
    void stopsWaitingWhenAPeerWithoutALinkIsRecordedAsDown() {
        CompletableFuture<?> known = known();
        HeldTimers.Timer retry = retry();

        a.isOtherUp = false;
        a.timers.execute(retry.task());

        await().until(known::isDone);
    }

    private HeldTimers.Timer retry() {
        return await().until(
                        () -> a.timers.held.stream()
                                .filter(each -> each.nanos() < MetadataBarrier.ANSWER_NANOS_MAX)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }
}
