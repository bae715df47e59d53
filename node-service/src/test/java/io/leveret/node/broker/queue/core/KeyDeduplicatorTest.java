package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.Property;
import io.leveret.node.broker.queue.Deduplication;
import io.leveret.node.broker.queue.DuplicateSettings;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.Subscription.Settlement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyDeduplicatorTest {
    private static final String HEADER = "x-deduplication-header";

    private final LeaderFixture queue = new LeaderFixture();

    private void configure(Map<String, Object> arguments) {
        Map<String, Object> all = new HashMap<>(arguments);
        all.putIfAbsent("x-message-deduplication", true);
        queue.inside(() -> queue.leader.configure(
                new DuplicateSettings(DuplicateSettings.Claims.AFTER_MOVES, Deduplication.of(all, Map.of()))));
    }

    private static Message withHeaders(Map<String, Object> headers) {
        byte[] properties =
                MessageProperties.builder().changeHeaders(Set.of(), headers).toBytes();
        return new Message("", "q", properties, new byte[1], true);
    }

    /** Returns whether the message was enqueued. */
    private boolean publish(Message message) {
        boolean[] isEnqueued = {false};
        queue.inside(() -> isEnqueued[0] =
                queue.leader.findOriginal(message) == null && queue.leader.publish(message, null, 0, false) != null);
        queue.commit(queue.index);
        return isEnqueued[0];
    }

    private boolean publish(Object key) {
        return publish(withHeaders(Map.of(HEADER, key)));
    }

    @Test
    void withoutAWindowAKeyCountsUntilItsMessageIsAcked() {
        configure(Map.of());
        LeaderFixture.Client client = queue.consume(1);
        assertThat(publish("a")).isTrue();
        assertThat(publish("a")).as("unacked").isFalse();

        queue.inside(() -> {
            client.subscription.settle(1, 1, Settlement.ACK);
            assertThat(queue.leader.findOriginal(withHeaders(Map.of(HEADER, "a"))))
                    .as("in the batch of its ack")
                    .isNull();
        });
        assertThat(publish("a")).isTrue();
        assertThat(publish("a")).isFalse();
    }

    @Test
    void withoutAWindowAKeyDoesNotCountWhileItsMessageIsDeadLettered() {
        configure(Map.of());
        queue.configure(Map.of("x-dead-letter-exchange", "dead"));
        LeaderFixture.Client client = queue.consume(1);
        publish("a");

        queue.inside(() -> client.subscription.settle(1, 1, Settlement.REJECT));

        assertThat(publish("a")).isTrue();
    }

    @Test
    void aKeyOutlastsItsMessageUntilItExpires() {
        configure(Map.of("x-cache-ttl", 1_000));
        queue.client(LeaderFixture.options(0, true), queue.loop);
        publish("a");
        publish(withHeaders(Map.of(HEADER, "brief", "x-cache-ttl", 10)));
        queue.loop.advanceMillis(999);
        assertThat(publish("a")).isFalse();
        assertThat(publish("brief")).isTrue();

        queue.loop.advanceMillis(1);
        assertThat(publish("a")).isTrue();
        queue.loop.advanceMillis(20_000);
        assertThat(queue.state.keys().memoryBytes()).as("of an idle queue").isZero();
    }

    @Test
    void keysThatExceedTheSizeBeforeTheyExpireAreCounted() {
        configure(Map.of("x-cache-ttl", "60000", "x-cache-size", 2));
        publish("a");
        publish("b");
        publish("c");

        assertThat(queue.keyMemory.earlyEvictions()).isOne();
        assertThat(publish("b")).isFalse();
        assertThat(publish("a")).isTrue();
    }

    @Test
    void onlyEqualKeysAreDuplicates() {
        configure(Map.of());
        assertThat(publish(7)).isTrue();
        assertThat(publish(7L)).as("another integer width").isFalse();
        assertThat(publish("7")).isTrue();
        assertThat(publish(new byte[] {-1})).isTrue();
        assertThat(publish(new byte[] {-2})).isTrue();
        for (int i = 0; i < 2; i++) {
            assertThat(publish("")).isTrue();
            assertThat(publish(LeaderFixture.message("no key"))).isTrue();
        }
    }

    @Test
    void theKeyMayBeTheMessageId() {
        configure(Map.of(HEADER, "message_id"));
        byte[] properties =
                MessageProperties.builder().text(Property.MESSAGE_ID, "order-1").toBytes();

        assertThat(publish(new Message("", "q", properties, new byte[1], true))).isTrue();
        assertThat(publish(new Message("", "q", properties.clone(), new byte[2], true)))
                .isFalse();
    }

    @Test
    void aRefusedPublishLeavesNoKey() {
        configure(Map.of("x-cache-size", 10));
        queue.configure(Map.of("x-max-length", 0, "x-overflow", "reject-publish"));
        assertThat(publish("a")).isFalse();

        queue.configure(Map.of());
        assertThat(publish("a")).isTrue();
    }

    @Test
    void aPurgeAndNewSettingsForgetTheKeys() {
        configure(Map.of("x-cache-size", 10));
        publish("a");
        configure(Map.of("x-cache-size", 10));
        assertThat(publish("a")).isFalse();

        queue.inside(queue.leader::purge);
        assertThat(publish("a")).isTrue();
        configure(Map.of("x-cache-ttl", 10));
        assertThat(publish("a")).isTrue();
        configure(Map.of("x-message-deduplication", false));
        assertThat(queue.state.auxiliary().isEmpty()).isTrue();
    }

    private static Message withTtl(String key, int millis) {
        byte[] properties = MessageProperties.of(withHeaders(Map.of(HEADER, key))).toBuilder()
                .expiration(String.valueOf(millis))
                .toBytes();
        return new Message("", "q", properties, new byte[1], true);
    }

    private void configureWindow(boolean hasWindow) {
        configure(hasWindow ? Map.of("x-cache-ttl", 1_000) : Map.of());
    }

    @Test
    void keepsDuplicateOfExpiredMessageBehindHead() {
        configureWindow(false);
        publish("head");
        publish(withTtl("a", 100));
        queue.loop.advanceMillis(99);
        assertThat(publish("a")).isFalse();

        queue.loop.advanceMillis(1);
        assertThat(publish("a")).isTrue();
        assertThat(publish("a")).isFalse();
    }

    @Test
    void keepsDuplicateOfMessageThatExpiresBeforeItsRetry() {
        configureWindow(false);
        queue.configure(Map.of("x-delayed-retry-type", "all", "x-delayed-retry-min", 500));
        LeaderFixture.Client client = queue.consume(2);
        publish(withTtl("short", 100));
        publish(withTtl("long", 900));

        queue.inside(() -> client.subscription.settle(1, 2, Settlement.REQUEUE));

        assertThat(publish("short")).isTrue();
        assertThat(publish("long")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"a, false", "b, true"})
    void keepsDuplicateOfMessageDisplacedInSameBatch(String key, boolean isDuplicate) {
        configureWindow(false);
        queue.configure(Map.of("x-max-length", 1));
        publish("a");

        queue.inside(() -> {
            queue.leader.publish(withHeaders(Map.of(HEADER, "b")), null, 0, false);
            assertThat(queue.leader.findOriginal(withHeaders(Map.of(HEADER, key))) != null)
                    .isEqualTo(isDuplicate);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsOnePersistentDuplicateOfTransientMessage(boolean hasWindow) {
        configureWindow(hasWindow);
        Message transientCopy =
                new Message("", "q", withHeaders(Map.of(HEADER, "a")).header(), new byte[1], false);
        publish(transientCopy);
        assertThat(publish(transientCopy)).isFalse();

        assertThat(publish("a")).isTrue();
        assertThat(publish("a")).isFalse();
        assertThat(publish(transientCopy)).isFalse();
    }

    @Test
    void keepsReturningDeadLetterWithoutExtendingWindow() {
        configureWindow(true);
        LeaderFixture.Client client = queue.consume(1);
        publish("a");
        queue.inside(() -> client.subscription.settle(1, 1, Settlement.REJECT));
        queue.loop.advanceMillis(999);

        assertThat(publish(withHeaders(Map.of(HEADER, "a", "x-death", List.of(Map.of("queue", "q"))))))
                .isTrue();
        assertThat(publish("a")).isFalse();
        queue.loop.advanceMillis(1);
        assertThat(publish("a")).isTrue();
    }

    @Test
    void keepsRetryOfDeliveryByEarlierLeader() {
        configureWindow(true);
        queue.consume(1);
        publish("a");
        queue.failOver(QueueSettings.of(Map.of(), Map.of()));
        configureWindow(true);

        assertThat(publish("a")).isFalse();
        assertThat(publish(withHeaders(Map.of(HEADER, "a")).withPossibleRetry(true)))
                .isTrue();
    }
}
