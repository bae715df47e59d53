package io.leveret.node.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.leveret.model.view.VerificationView;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CopyVerifierTest {
    private static final int PAGE = 50;

    /** Two clusters, and a link that applies each change of the active one after a lag. Each call takes time. */
    private static final class Pair implements CopyVerifier.Clusters {
        private record Change(long atMillis, Runnable copy) {}

        final Map<String, TreeMap<MessageId, Long>> active = new TreeMap<>();
        final Map<String, TreeMap<MessageId, Long>> passive = new TreeMap<>();
        private final ArrayDeque<Change> link = new ArrayDeque<>();
        Runnable load = () -> {};
        Predicate<String> isLeaderless = queue -> false;
        long lagMillis = 300;
        long linkEndsAt = Long.MAX_VALUE;
        long now = 100_000;
        private long index;

        void both(Consumer<Map<String, TreeMap<MessageId, Long>>> change) {
            change.accept(active);
            link.add(new Change(now, () -> change.accept(passive)));
        }

        void publish(String queue, int count) {
            for (int i = 0; i < count; i++) {
                MessageId id = new MessageId(1, ++index);
                both(site ->
                        site.computeIfAbsent(queue, name -> new TreeMap<>()).put(id, id.index()));
            }
        }

        private long copiedUntil() {
            return Math.min(now - lagMillis, linkEndsAt);
        }

        void pass(long millis) {
            now += millis;
            load.run();
            while (!link.isEmpty() && link.element().atMillis <= copiedUntil()) {
                link.remove().copy.run();
            }
        }

        private QueueCopyResponse ask(Map<String, TreeMap<MessageId, Long>> site, String name, IdRangeSet ids) {
            pass(20);
            TreeMap<MessageId, Long> queue = site.get(name);
            if (queue == null) {
                return QueueCopyResponse.Checksums.NO_QUEUE;
            }
            List<QueueCopyResponse.MessageChecksum> sums = queue.entrySet().stream()
                    .filter(each -> ids.contains(each.getKey()))
                    .limit(PAGE)
                    .map(each -> new QueueCopyResponse.MessageChecksum(each.getKey(), each.getValue()))
                    .toList();
            return new QueueCopyResponse.Checksums(
                    1,
                    sums.size() < PAGE ? MessageId.LAST : sums.get(PAGE - 1).id(),
                    queue.isEmpty() ? MessageId.ZERO : queue.lastKey(),
                    sums);
        }

        @Override
        public int queueCount() {
            return passive.size();
        }

        @Override
        public List<String> queuesAfter(String name) {
            return Stream.concat(active.keySet().stream(), passive.keySet().stream())
                    .filter(each -> each.compareTo(name) > 0)
                    .distinct()
                    .sorted()
                    .limit(3)
                    .toList();
        }

        @Override
        public QueueCopyResponse queryPassive(String queue, IdRangeSet ids) {
            return ask(passive, queue, ids);
        }

        @Override
        public QueueCopyResponse queryActive(String queue, IdRangeSet ids) {
            return isLeaderless.test(queue)
                    ? new QueueCopyResponse.Refused("it has no leader")
                    : ask(active, queue, ids);
        }

        @Override
        public Function<String, CopyVerifier.LinkProgress> linkProgress() {
            CopyVerifier.LinkProgress claim =
                    new CopyVerifier.LinkProgress(copiedUntil(), now > linkEndsAt ? "down" : null);
            return queue -> claim;
        }

        @Override
        public long nowMillis() {
            return now;
        }

        @Override
        public void pause() {
            pass(50);
        }
    }

    private final Pair pair = new Pair();
    private final List<VerificationView> steps = new ArrayList<>();

    private List<VerificationView.Queue> verify() throws LinkException {
        String cursor = null;
        do {
            long begin = pair.now;
            VerificationView step = new CopyVerifier(pair, null).step(cursor);
            assertThat(pair.now - begin).as("the duration of a step").isLessThan(12_000);
            steps.add(step);
            cursor = step.cursor();
        } while (cursor != null);
        return steps.stream().flatMap(each -> each.queues().stream()).toList();
    }

    private void fill(int messages, String... queues) {
        Stream.of(queues).forEach(each -> pair.publish(each, messages));
        pair.pass(10_000);
    }

    @Test
    void comparesEachMessageOnceAndShowsItsProgress() throws Exception {
        fill(3_000, "a", "b", "c", "d");

        assertThat(verify())
                .extracting(VerificationView.Queue::result, VerificationView.Queue::compared)
                .hasSize(4)
                .containsOnly(tuple("equal", 3_000L));
        assertThat(steps.get(0).current().compared()).isBetween(1L, 2_999L);
        assertThat(steps.get(0).current().result()).isEqualTo("unverified");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void underLoadItFindsThePlantedDifferencesAndNoOthers(int seed) throws Exception {
        Random random = new Random(seed);
        pair.lagMillis = random.nextInt(2_500);
        fill(2_000, "changed", "clean", "extra", "lacking");
        pair.passive.get("changed").put(pair.passive.get("changed").lastKey(), -1L);
        pair.passive.get("extra").put(new MessageId(7, 1), 1L);
        pair.passive.get("lacking").pollLastEntry();
        pair.active.put("only there", new TreeMap<>());
        pair.passive.put("only here", new TreeMap<>());
        pair.load = () -> {
            for (String queue : List.of("changed", "clean", "extra", "lacking")) {
                pair.publish(queue, random.nextInt(3));
                MessageId first = pair.active.get(queue).firstKey();
                if (random.nextBoolean()) {
                    pair.both(site -> site.get(queue).remove(first));
                }
            }
        };

        assertThat(verify())
                .extracting("name", "result", "different", "missing", "extra")
                .containsExactly(
                        tuple("changed", "different", 1L, 0L, 0L),
                        tuple("clean", "equal", 0L, 0L, 0L),
                        tuple("extra", "different", 0L, 0L, 1L),
                        tuple("lacking", "different", 0L, 1L, 0L),
                        tuple("only here", "different", 0L, 0L, 0L),
                        tuple("only there", "different", 0L, 0L, 0L));
    }

    @Test
    void whatIsOnItsWayIsComparedWhenItHasArrived() throws Exception {
        fill(5, "consumed", "deleted");
        pair.publish("new", 120);
        pair.both(site -> site.get("consumed").clear());
        pair.both(site -> site.remove("deleted"));

        assertThat(verify())
                .extracting("name", "result", "compared", "skipped")
                .containsExactly(
                        tuple("consumed", "empty", 0L, 5L),
                        tuple("deleted", "empty", 0L, 5L),
                        tuple("new", "equal", 120L, 0L));
    }

    @Test
    void aCopyThatIsBehindIsNeitherEqualNorDifferent() throws Exception {
        fill(10, "idle", "q");
        pair.linkEndsAt = pair.now;
        pair.pass(1);
        pair.publish("q", 6_000);

        assertThat(verify())
                .extracting("name", "result", "compared", "missing", "reason")
                .containsExactly(tuple("idle", "equal", 10L, 0L, null), tuple("q", "behind", 10L, 6_000L, "down"));
    }

    @Test
    void aLeaderThatDoesNotAnswerLeavesOnlyItsQueueUnverified() throws Exception {
        fill(10, "a", "b", "c");
        long elected = pair.now + 500;
        pair.isLeaderless = queue -> queue.equals("b") || pair.now < elected;

        assertThat(verify())
                .extracting("result", "reason")
                .containsExactly(
                        tuple("equal", null),
                        tuple("unverified", "in the active cluster it has no leader"),
                        tuple("equal", null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "AQ", "not base64!", "AAAAAAAAAAAAAAAAAAAAAAAA"})
    void refusesAnotherCursor(String cursor) {
        assertThatThrownBy(() -> new CopyVerifier(pair, null).step(cursor))
                .isInstanceOf(LinkException.class)
                .hasMessageContaining("cursor");
    }
}
