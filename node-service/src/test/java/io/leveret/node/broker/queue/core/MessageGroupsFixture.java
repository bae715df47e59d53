package io.leveret.node.broker.queue.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leveret.node.broker.diagnosis.GroupSnapshot;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.core.LeaderFixture.Client;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** A queue leader with message groups. A message "A1" has the key A, and "-1" has none. */
abstract class MessageGroupsFixture {
    static final Map<String, Object> RETRY = Map.of("x-delayed-retry-type", "all", "x-delayed-retry-min", 5_000);

    final LeaderFixture queue = new LeaderFixture();

    static QueueSettings settings(Map<String, Object> arguments) {
        Map<String, Object> all = new HashMap<>(arguments);
        all.put("x-message-group-header", "key");
        return QueueSettings.of(all, Map.of());
    }

    void group(Map<String, Object> arguments) {
        queue.inside(() -> queue.leader.configure(settings(arguments)));
    }

    static Message message(String text, Object key, String expiration) {
        var properties = MessageProperties.builder().changeHeaders(Set.of(), Map.of("key", key));
        byte[] header = (expiration == null ? properties : properties.expiration(expiration)).toBytes();
        return new Message("", "q", header, text.getBytes(UTF_8), true);
    }

    static Message message(String text) {
        return message(text, text.substring(0, 1).replace("-", ""), null);
    }

    List<MessageId> publish(List<Message> messages) {
        List<MessageId> ids = new ArrayList<>();
        queue.inside(() -> messages.forEach(message -> ids.add(queue.leader.publish(message, null, 0, false))));
        return ids;
    }

    List<MessageId> publish(String... texts) {
        return publish(
                List.of(texts).stream().map(MessageGroupsFixture::message).toList());
    }

    static String[] series(String key, int count) {
        return IntStream.rangeClosed(1, count).mapToObj(i -> key + i).toArray(String[]::new);
    }

    static List<String> got(Client client) {
        return client.got.stream()
                .map(entry -> entry.substring(entry.indexOf(':') + 1).replace("!", ""))
                .toList();
    }

    void settle(Client client, String text, Settlement settlement) {
        long number = got(client).lastIndexOf(text) + 1L;
        queue.inside(() -> client.subscription.settle(number, number, settlement));
    }

    void ack(Client client, String text) {
        settle(client, text, Settlement.ACK);
    }

    void advance(long millis) {
        queue.loop.advanceMillis(millis);
        queue.inside(() -> {});
    }

    void holdCommits() {
        queue.heldAt = queue.index;
    }

    void releaseCommits() {
        queue.heldAt = -1;
        queue.commit(queue.index);
    }

    void pageOut() {
        queue.fsync();
        queue.detachAll();
    }

    GroupSnapshot snapshot() {
        List<GroupSnapshot> result = new ArrayList<>();
        queue.inside(
                () -> result.add(queue.leader.statistics().observation().flow().groups()));
        return result.get(0);
    }

    CompletableFuture<Long> get(Client client) {
        List<CompletableFuture<Long>> result = new ArrayList<>();
        queue.inside(() -> result.add(queue.leader.get(client.subscription).toCompletableFuture()));
        return result.get(0);
    }
}
