package io.leveret.node.broker.queue.core;

import static io.leveret.node.broker.queue.core.LeaderFixture.options;
import static io.leveret.node.broker.queue.core.LeaderFixture.passive;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.core.LeaderFixture.Client;
import io.leveret.node.runtime.MessagePool;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many queues that share the memory of one node. */
class DeliveryMemoryTest {
    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;
    private static final long POOL_BYTES = 8 * MIB;

    private final MessagePool pool = new MessagePool(() -> POOL_BYTES);
    private final DeliveryMemory memory = new DeliveryMemory(pool);
    private final List<LeaderFixture> queues = new ArrayList<>();

    private LeaderFixture resident(int messages, int bytes) {
        LeaderFixture queue = new LeaderFixture(QueueSettings.NONE, Long.MAX_VALUE, 0, memory);
        queues.add(queue);
        for (int i = 0; i < messages; i++) {
            queue.publish("x".repeat(bytes));
        }
        return queue;
    }

    private LeaderFixture onDisk(int messages, int bytes) {
        LeaderFixture queue = resident(messages, bytes);
        queue.loop.inside(queue::fsync);
        queue.detachAll();
        return queue;
    }

    private void advanceMillis(int millis) {
        for (int i = 0; i < millis; i++) {
            for (LeaderFixture each : queues) {
                each.loop.advanceMillis(1);
                each.inside(() -> {});
            }
        }
    }

    private int reads() {
        return queues.stream().mapToInt(each -> each.reads).sum();
    }

    @ParameterizedTest
    @ValueSource(ints = {60 * KIB, 300 * KIB, 2 * MIB})
    void readsWaitForMemoryAndAllConsumersAreServed(int bytes) {
        List<Client> clients = IntStream.range(0, 40)
                .mapToObj(i -> onDisk(1, bytes).consume(1))
                .toList();
        assertThat((long) reads() * bytes).isBetween(1L, POOL_BYTES / 8 + bytes);

        advanceMillis(200);
        assertThat(clients).allSatisfy(each -> assertThat(each.got).hasSize(1));
        assertThat(pool.bytes()).isZero();
    }

    @Test
    void aSmallMessageDoesNotWaitForLargeOnes() {
        memory.addBacklog(POOL_BYTES);
        Client large = onDisk(1, 2 * MIB).consume(1);
        Client residentLarge = resident(1, 2 * MIB).consume(1);
        Client small = onDisk(1, 100).consume(1);
        advanceMillis(10);
        assertThat(small.got).hasSize(1);
        assertThat(large.got).isEmpty();
        assertThat(residentLarge.got).isEmpty();

        memory.addBacklog(-POOL_BYTES);
        advanceMillis(10);
        assertThat(large.got).hasSize(1);
        assertThat(residentLarge.got).hasSize(1);
    }

    @Test
    void aMessageWithoutTimeToLiveDoesNotExpireWhileItWaitsForMemory() {
        LeaderFixture queue = resident(0, 0);
        queue.configure(Map.of("x-message-ttl", 0));
        Client client = queue.consume(0);
        memory.addBacklog(POOL_BYTES);
        queue.publish("x".repeat(2 * MIB));
        advanceMillis(10);
        memory.addBacklog(-POOL_BYTES);
        advanceMillis(10);
        assertThat(client.got).hasSize(1);
    }

    @Test
    void aBodyThatItsConsumerDoesNotTakeIsEvictedForAnotherQueue() {
        LeaderFixture stalledQueue = onDisk(1, 2 * MIB);
        Client stalled = stalledQueue.consume(1);
        stalled.isWritable = false;
        Client other = onDisk(1, 2 * MIB).consume(1);
        advanceMillis(300);
        assertThat(other.got).hasSize(1);
        assertThat(stalledQueue.state.live().residentBytes()).isZero();

        stalled.isWritable = true;
        stalledQueue.inside(stalled.subscription::resume);
        advanceMillis(10);
        assertThat(stalled.got).hasSize(1);
    }

    @Test
    void anIdleConsumerKeepsNoReadAhead() {
        LeaderFixture queue = onDisk(500, KIB);
        Client client = queue.consume(1);
        advanceMillis(10);
        assertThat(pool.bytes()).isPositive().isEqualTo(queue.state.live().residentBytes());

        advanceMillis(1500);
        assertThat(pool.bytes()).isZero();
        assertThat(queue.state.live().residentBytes()).isZero();

        client.onDelivery = number -> client.subscription.settle(number, number, Settlement.ACK);
        queue.inside(() -> client.subscription.settle(1, 1, Settlement.ACK));
        advanceMillis(100);
        assertThat(client.got).hasSize(500);
    }

    @Test
    void memoryStaysReservedUntilAnotherExecutorHasTheMessage() {
        LeaderFixture queue = onDisk(1, 2 * MIB);
        Client client = queue.client(options(1, false), queue.farLoop);
        queue.loop.advanceMillis(10);
        assertThat(client.got).isEmpty();
        assertThat(pool.bytes()).isGreaterThan(2 * MIB);

        advanceMillis(1);
        assertThat(client.got).hasSize(1);
        assertThat(pool.bytes()).isZero();
    }

    @Test
    void purgeAndCloseReleaseEverything() {
        LeaderFixture purged = onDisk(100, KIB);
        purged.consume(1);
        advanceMillis(10);
        purged.inside(purged.leader::purge);
        onDisk(1, 2 * MIB).consume(1);
        onDisk(1, 2 * MIB).consume(1);
        queues.subList(1, 3).forEach(each -> each.inside(each.leader::close));
        advanceMillis(200);
        assertThat(pool.bytes()).isZero();
    }

    @Test
    void aGetForAFullLinkWaitsAndOthersPassIt() {
        LeaderFixture queue = resident(2, 10);
        Client remote = queue.client(passive(false), queue.loop);
        Client local = queue.client(passive(false), queue.loop);
        remote.isWritable = false;
        queue.inside(() -> queue.leader.get(remote.subscription));
        queue.inside(() -> queue.leader.get(local.subscription));
        assertThat(remote.got).isEmpty();
        assertThat(local.got).hasSize(1);

        remote.isWritable = true;
        queue.inside(remote.subscription::resume);
        assertThat(remote.got).hasSize(1);
    }

    @Test
    void aFullQueueWithAnIdleConsumerAcceptsAPublishWhileMemoryIsScarce() {
        LeaderFixture queue = resident(0, 0);
        queue.configure(Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        Client client = queue.consume(0);
        memory.addBacklog(POOL_BYTES);
        queue.publish("x".repeat(MIB), "y".repeat(MIB));
        memory.addBacklog(-POOL_BYTES);
        advanceMillis(10);
        assertThat(client.got).hasSize(2);
    }

    @Test
    void waitersResumeWhenTheQuotaHasGrown() {
        MessagePool.Share other = pool.share(MessagePool.Use.JOBS);
        other.forceAcquire(MIB);
        other.forceAcquire(POOL_BYTES);
        memory.addBacklog(MIB / 2);
        List<String> resumed = new ArrayList<>();
        memory.whenBacklogHasCapacity(() -> resumed.add("link"));
        assertThat(resumed).isEmpty();

        other.close();
        memory.addBacklog(1);
        assertThat(resumed).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {50 * KIB, MIB})
    void deadLettersOfManyQueuesAreBoundedInTotal(int bytes) {
        int count = bytes == MIB ? 10 : 100;
        for (int i = 0; i < count; i++) {
            onDisk(2, bytes).configure(Map.of("x-max-length", 0, "x-dead-letter-exchange", "dlx"));
        }
        for (int round = 0; round < 2 * count; round++) {
            advanceMillis(5);
            long inFlight =
                    queues.stream().mapToLong(each -> each.targets.size()).sum();
            assertThat(inFlight * bytes).isLessThanOrEqualTo(POOL_BYTES / 4 + bytes);
            for (LeaderFixture each : queues) {
                while (!each.targets.isEmpty()) {
                    each.loop.inside(each.targets.remove());
                }
            }
        }
        assertThat(queues).allSatisfy(each -> assertThat(each.deadLetters).hasSize(2));
        assertThat(pool.bytes()).isZero();
    }
}
