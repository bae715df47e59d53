package io.leveret.node.broker.deadletter;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.InMemoryDefinitions;
import io.leveret.node.broker.message.CcHeaders;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.BatchLimits;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.core.DeadLetterForwarder;
import io.leveret.node.broker.queue.core.DeadLetterStore;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.QueueEvent.Reason;
import io.leveret.node.broker.queue.core.QueueFixtures;
import io.leveret.node.broker.vhost.PublishSource;
import io.leveret.node.broker.vhost.StoredQueue;
import io.leveret.node.broker.vhost.TestPublishing;
import io.leveret.node.broker.vhost.VhostServices;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeadLetterRouterTest {
    private static final VhostName ROOT = new VhostName("/");
    private static final long NOW = 1_796_041_621_500L;
    private static final NodeClock CLOCK = new NodeClock() {
        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public long currentTimeMillis() {
            return NOW;
        }
    };

    private final InMemoryDefinitions definitions = new InMemoryDefinitions();
    private final Map<QueueName, StoredQueue> queues = new HashMap<>();
    private final ManualExecutor loop = new ManualExecutor();
    private final List<String> committed = new ArrayList<>();
    private VirtualHosts vhosts;
    private DeadLetterRouter router;

    @BeforeEach
    void declare() {
        definitions.agree(new DefinitionChange.PutVhost(new VhostDefinition(ROOT, "", List.of())));
        Randomness none = new Randomness() {
            @Override
            public void fill(byte[] bytes) {}

            @Override
            public long nextLong() {
                return 0;
            }
        };
        vhosts = new VirtualHosts(new VhostServices(definitions, this::find, loop, none, TestPublishing.alone()));
        router = new DeadLetterRouter(vhosts, definitions, CLOCK);
        declare("target", Map.of());
    }

    private QueueHandle find(QueueName name) {
        return definitions.image().queue(name) == null ? null : queues.computeIfAbsent(name, StoredQueue::new);
    }

    private void declare(String queue, Map<String, Object> arguments) {
        definitions.agree(new DefinitionChange.DeclareQueue(
                new QueueDefinition(QueueName.of("/", queue), true, false, false, arguments), null));
    }

    /** A source queue that holds its dead letters in a map. */
    private final class Source implements DeadLetterStore {
        final DeadLetterForwarder forwarder;
        final Map<MessageId, Message> messages = new HashMap<>();
        final Map<MessageId, Reason> reasons = new HashMap<>();

        Source(String queue) {
            forwarder = router.createSink(QueueName.of("/", queue), new DeadLetterSource(7, 3), loop)
                    .open(this);
        }

        @Override
        public LiveMessage find(MessageId id) {
            return LiveMessage.of(id, QueueFixtures.published(messages.get(id), null, 0, false));
        }

        @Override
        public long count() {
            return messages.size();
        }

        @Override
        public Reason reason(MessageId id) {
            return reasons.get(id);
        }

        @Override
        public boolean mayBeRepeat(MessageId id) {
            return false;
        }

        @Override
        public long attempts(MessageId id) {
            return 0;
        }

        @Override
        public void complete(MessageId id, MessageOutcome outcome, String target) {
            committed.add(outcome.category() == MessageOutcome.Category.REMOVED ? "confirmed" : "discarded");
        }

        @Override
        public void wakeUp() {
            loop.execute(forwarder::sendWaiting);
        }

        @Override
        public MessagePool pool() {
            return new MessagePool(() -> 1 << 26);
        }

        @Override
        public BatchLimits limits() {
            return BatchLimits.DEFAULT;
        }

        @Override
        public void read(List<Request> requests, BodyCallback callback) {
            throw new UnsupportedOperationException();
        }
    }

    private static Message message(String key, Map<String, ?> headers, String expiration) {
        byte[] header = MessageProperties.builder()
                .headers(headers)
                .deliveryMode(2)
                .expiration(expiration)
                .toBytes();
        return new Message("", key, header, new byte[] {1}, true);
    }

    private void die(Source source, Message message, Reason why) {
        MessageId id = new MessageId(1, source.count() + 1);
        source.messages.put(id, message);
        source.reasons.put(id, why);
        source.forwarder.add(id);
        source.wakeUp();
        loop.runAll();
    }

    private Message last() {
        StoredQueue target = queues.get(QueueName.of("/", "target"));
        return target.messages.get(target.messages.size() - 1);
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> death(Message message, int index) {
        return ((List<Map<String, Object>>)
                        MessageProperties.of(message).headers().get("x-death"))
                .get(index);
    }

    @Test
    void aDeadLetterFollowsItsBccKeysWithoutShowingThem() {
        definitions.agree(FeatureFlags.changeToEnable(Feature.BCC_KEYS.flag()));
        declare("s", Map.of("x-dead-letter-exchange", ""));
        Message stored = vhosts.find(ROOT)
                .publishPath(PublishSource.MOVE)
                .admit(message("s", Map.of("BCC", List.of("target")), null))
                .message();
        die(new Source("s"), stored, Reason.EXPIRED);
        assertThat(death(last(), 0)).containsEntry("routing-keys", List.of("s"));
        assertThat(MessageProperties.of(CcHeaders.withoutBcc(last())).headers()).doesNotContainKey("BCC");

        declare("keyed", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "s"));
        die(new Source("keyed"), stored, Reason.EXPIRED);
        assertThat(queues.get(QueueName.of("/", "target")).messages).hasSize(1);
    }

    @Test
    void deadLettersWaitInOrderForTheLeaseAndThenFindANewQueue() {
        declare("s", Map.of("x-dead-letter-exchange", ""));
        CompletableFuture<Void> lease = new CompletableFuture<>();
        definitions.setLease(lease);
        Source source = new Source("s");
        die(source, message("new", Map.of("n", 1), null), Reason.REJECTED);
        die(source, message("new", Map.of("n", 2), null), Reason.REJECTED);
        assertThat(committed).isEmpty();

        declare("new", Map.of());
        lease.complete(null);
        loop.runAll();

        assertThat(queues.get(QueueName.of("/", "new")).messages)
                .map(each -> MessageProperties.of(each).headers().get("n"))
                .containsExactly(1, 2);
    }

    @Test
    void anUnroutableDeadLetterIsKeptIfTheMajorityCannotBeAsked() {
        declare("s", Map.of("x-dead-letter-exchange", ""));
        definitions.setBehind(true);
        declare("new", Map.of());
        definitions.setUnavailable(true);
        die(new Source("s"), message("new", Map.of(), null), Reason.REJECTED);
        assertThat(committed).isEmpty();

        definitions.setUnavailable(false);
        loop.advanceMillis(5_000);

        assertThat(queues.get(QueueName.of("/", "new")).messages).hasSize(1);
    }

    @Test
    void aDeadLetterDescribesItsDeath() {
        declare("s", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "target"));
        die(new Source("s"), message("s", Map.of("mine", 1, "CC", List.of("x")), "50"), Reason.EXPIRED);
        assertThat(committed).hasSize(1);
        MessageProperties properties = MessageProperties.of(last());
        assertThat(last().routingKey()).isEqualTo("target");
        assertThat(properties.expiration()).isNull();
        assertThat(properties.deliveryMode()).isEqualTo(2);
        assertThat(properties.headers())
                .containsEntry("mine", 1)
                .containsEntry("x-first-death-queue", "s")
                .containsEntry("x-first-death-reason", "expired")
                .containsEntry("x-first-death-exchange", "")
                .containsEntry("x-last-death-queue", "s")
                .containsEntry("x-last-death-reason", "expired")
                .doesNotContainKey("CC");
        assertThat(death(last(), 0))
                .containsEntry("count", 1L)
                .containsEntry("reason", "expired")
                .containsEntry("queue", "s")
                .containsEntry("exchange", "")
                .containsEntry("routing-keys", List.of("s", "x"))
                .containsEntry("original-expiration", "50")
                .containsEntry("time", new java.util.Date(NOW / 1000 * 1000));
    }

    @Test
    void unreadableHeadersAreDropped() {
        declare("s", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "target"));
        byte[] unknownType = {0x20, 0, 0, 0, 0, 4, 1, 'a', 'Z', 0};
        die(new Source("s"), new Message("", "s", unknownType, new byte[] {1}, true), Reason.EXPIRED);
        assertThat(death(last(), 0)).containsEntry("queue", "s");
        assertThat(MessageProperties.of(last()).headers()).doesNotContainKey("a");
    }

    @Test
    void invalidNamesRouteNowhere() {
        String endless = "k".repeat(300);
        declare("s", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", endless));
        declare("t", Map.of("x-dead-letter-exchange", endless));
        die(new Source("s"), message("target", Map.of(), null), Reason.EXPIRED);
        assertThat(last().routingKey()).isEqualTo("target");
        die(new Source("t"), message("t", Map.of("CC", List.of(endless)), null), Reason.EXPIRED);

        assertThat(committed).hasSize(2);
    }

    @Test
    void aRepeatedDeathIsCountedAndMovedToTheFront() {
        declare("a", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "target"));
        declare("b", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "target"));
        die(new Source("a"), message("a", Map.of(), null), Reason.REJECTED);
        die(new Source("b"), last(), Reason.EXPIRED);
        assertThat(death(last(), 0)).containsEntry("queue", "b");
        die(new Source("a"), last(), Reason.REJECTED);
        assertThat(death(last(), 0)).containsEntry("queue", "a").containsEntry("count", 2L);
        assertThat(death(last(), 1)).containsEntry("queue", "b").containsEntry("reason", "expired");
        assertThat(MessageProperties.of(last()).headers()).containsEntry("x-first-death-reason", "rejected");
    }

    private StoredQueue queue(String name) {
        return queues.get(QueueName.of("/", name));
    }

    @Test
    void aCycleWithoutARejectionEnds() {
        declare("a", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "b"));
        declare("b", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "a"));
        declare("self", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "self"));
        die(new Source("self"), message("self", Map.of(), null), Reason.EXPIRED);
        assertThat(queue("self").messages).as("back to the same queue").isEmpty();
        die(new Source("a"), message("a", Map.of(), null), Reason.OVERFLOW);
        assertThat(death(queue("b").messages.get(0), 0)).containsEntry("reason", "maxlen");
        die(new Source("b"), queue("b").messages.get(0), Reason.EXPIRED);
        assertThat(queue("a").messages)
                .as("it was in this queue, and has only expired since")
                .isEmpty();
        assertThat(committed).hasSize(3);
        die(new Source("b"), queue("b").messages.get(0), Reason.REJECTED);
        die(new Source("a"), queue("a").messages.get(0), Reason.EXPIRED);
        assertThat(queue("b").messages).as("a consumer rejected it on the way").hasSize(2);
    }

    @Test
    void aMoveStartsANewHistoryForCycleDetection() {
        declare("a", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "target"));
        declare("b", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "a"));
        die(new Source("a"), message("a", Map.of(), null), Reason.EXPIRED);
        die(new Source("b"), DeadLetterConverter.asMoved(last()), Reason.EXPIRED);
        die(new Source("a"), queue("a").messages.get(0), Reason.EXPIRED);
        assertThat(death(last(), 0)).containsEntry("count", 2L);
        die(new Source("b"), last(), Reason.EXPIRED);
        assertThat(committed).containsExactly("confirmed", "confirmed", "confirmed", "discarded");
    }

    @Test
    void anAtLeastOnceRingContinuesAfterADeliveryLimit() {
        declare("work", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "target"));
        declare(
                "cool",
                Map.of(
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        "work",
                        "x-dead-letter-strategy",
                        "at-least-once"));
        die(new Source("work"), message("work", Map.of(), null), Reason.DELIVERY_LIMIT);
        die(new Source("cool"), last(), Reason.EXPIRED);
        assertThat(queue("work").messages).hasSize(1);
    }

    @Test
    void theFirstDeathIsRecordedOnceAndAnInvalidDeathHeaderIsReplaced() {
        declare("s", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "target"));
        die(new Source("s"), message("s", Map.of("x-first-death-queue", "mine"), null), Reason.REJECTED);
        assertThat(MessageProperties.of(last()).headers()).containsEntry("x-first-death-queue", "s");
        die(new Source("s"), message("s", Map.of("x-death", "text"), null), Reason.REJECTED);
        assertThat(death(last(), 0)).containsEntry("count", 1L);
        assertThat(MessageProperties.of(last()).headers()).doesNotContainKey("x-first-death-queue");
    }

    @Test
    void ccHeadersAreKeptUnlessThereIsADeadLetterRoutingKey() {
        declare("s", Map.of("x-dead-letter-exchange", ""));
        declare("other", Map.of());
        die(new Source("s"), message("target", Map.of("CC", List.of("other")), null), Reason.REJECTED);
        assertThat(queue("other").messages).hasSize(1);
        assertThat(death(last(), 0)).containsEntry("routing-keys", List.of("target", "other"));
        assertThat(MessageProperties.of(last()).headers()).containsEntry("CC", List.of("other"));
    }

    @Test
    void theArgumentForTheTargetOverridesThePolicy() {
        declare("s", Map.of());
        definitions.agree(new DefinitionChange.PutPolicy(new PolicyDefinition(
                ROOT,
                "p",
                "^s$",
                ApplyTo.QUEUES,
                0,
                Map.of("dead-letter-exchange", "dlx", "dead-letter-routing-key", "k"))));
        Source source = new Source("s");
        die(source, message("s", Map.of(), null), Reason.REJECTED);
        assertThat(committed).hasSize(1);
        assertThat(queues).doesNotContainKey(QueueName.of("/", "target"));
        definitions.agree(new DefinitionChange.DeclareExchange(
                new ExchangeDefinition(ExchangeName.of("/", "dlx"), "direct", true, false, true, Map.of())));
        definitions.agree(new DefinitionChange.Bind(new BindingDefinition(
                ExchangeName.of("/", "dlx"),
                new BindingDefinition.Destination(BindingDefinition.Kind.QUEUE, "target"),
                "k",
                Map.of())));
        die(source, message("s", Map.of(), null), Reason.REJECTED);
        assertThat(last().exchange()).isEqualTo("dlx");
        assertThat(committed).hasSize(2);
    }

    @Test
    void aDeadLetterIsIdentifiedByItsSourceAndForgottenWhenItHasLeft() {
        declare("s", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "target"));
        Source source = new Source("s");
        die(source, message("s", Map.of(), null), Reason.REJECTED);
        assertThat(last().publishId()).isEqualTo(PublishId.ofDeadLetter(7, new MessageId(1, 1)));
        source.forwarder.onSettled(IdRangeSet.range(1, 1, 5), new MessageId(1, 6));
        loop.advanceMillis(5_000);
        assertThat(queue("target").settledDeadLetters).containsExactly("1/6 [1/1]");
    }

    @Test
    void withAtLeastOnceADeadLetterStaysUntilAQueueAcceptsIt() {
        declare("s", Map.of("x-dead-letter-exchange", "dlx", "x-dead-letter-strategy", "at-least-once"));
        Source source = new Source("s");
        die(source, message("k", Map.of(), null), Reason.REJECTED);
        assertThat(committed).as("no exchange").isEmpty();
        definitions.agree(new DefinitionChange.DeclareExchange(
                new ExchangeDefinition(ExchangeName.of("/", "dlx"), "fanout", true, false, false, Map.of())));
        loop.advanceMillis(5_000);
        assertThat(committed).as("no queue").isEmpty();
        definitions.agree(new DefinitionChange.Bind(new BindingDefinition(
                ExchangeName.of("/", "dlx"),
                new BindingDefinition.Destination(BindingDefinition.Kind.QUEUE, "target"),
                "",
                Map.of())));
        find(QueueName.of("/", "target"));
        queue("target").isRefusing = true;
        loop.advanceMillis(5_000);
        assertThat(committed).isEmpty();
        queue("target").isRefusing = false;
        loop.advanceMillis(5_000);
        assertThat(committed).hasSize(1);
        assertThat(last().publishId()).isEqualTo(PublishId.ofDeadLetter(7, new MessageId(1, 1)));
    }

    @Test
    void aClosedSinkSendsNothing() {
        declare(
                "s",
                Map.of(
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        "late",
                        "x-dead-letter-strategy",
                        "at-least-once"));
        Source source = new Source("s");
        die(source, message("s", Map.of(), null), Reason.REJECTED);
        source.forwarder.close();
        declare("late", Map.of());
        loop.advanceMillis(5_000);
        assertThat(committed).isEmpty();
    }
}
