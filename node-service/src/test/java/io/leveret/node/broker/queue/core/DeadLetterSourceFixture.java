package io.leveret.node.broker.queue.core;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.deadletter.DeadLetterRouter;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.InMemoryDefinitions;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.vhost.StoredQueue;
import io.leveret.node.broker.vhost.TestPublishing;
import io.leveret.node.broker.vhost.VhostServices;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.runtime.SecureRandomness;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;

/** Runs a leader with the production forwarder, beyond all its windows. Routing keys name the target queues. */
abstract class DeadLetterSourceFixture {
    static final int BURST = 5_000;
    static final Map<String, Object> FULL = Map.of("x-max-length", 1, "x-overflow", "reject-publish");
    static final Map<String, Object> AT_LEAST_ONCE = Map.of("dead-letter-strategy", "at-least-once");
    static final VhostName VHOST = new VhostName("/");

    final LeaderFixture source = new LeaderFixture();
    final InMemoryDefinitions definitions = new InMemoryDefinitions();
    final Map<QueueName, StoredQueue> targets = new HashMap<>();
    QueueSettings settings;

    @BeforeEach
    void connect() {
        definitions.agree(new DefinitionChange.PutVhost(new VhostDefinition(VHOST, "", List.of())));
        declare("source", Map.of());
        VirtualHosts vhosts = new VirtualHosts(new VhostServices(
                definitions, targets::get, source.loop, new SecureRandomness(), TestPublishing.alone()));
        source.sink = new DeadLetterRouter(vhosts, definitions, source.loop)
                .createSink(QueueName.of("/", "source"), new DeadLetterSource(7, 1), source.loop);
        configure(Map.of());
    }

    void configure(Map<String, Object> keys) {
        Map<String, Object> policy = new HashMap<>(keys);
        policy.put("dead-letter-exchange", "");
        definitions.agree(new DefinitionChange.PutPolicy(
                new PolicyDefinition(VHOST, "p", "^source$", ApplyTo.QUEUES, 0, policy)));
        settings = QueueSettings.of(Map.of(), policy);
        source.inside(() -> source.leader.configure(settings));
    }

    StoredQueue declare(String name, Map<String, Object> arguments) {
        QueueName queue = QueueName.of("/", name);
        definitions.agree(
                new DefinitionChange.DeclareQueue(new QueueDefinition(queue, true, false, false, arguments), null));
        targets.put(queue, new StoredQueue(queue));
        return targets.get(queue);
    }

    static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(String::valueOf).toList();
    }

    /** Publishes messages that expire once their bodies are only on disk. */
    void expire(List<String> bodies, String key, String... ccKeys) {
        byte[] header = MessageProperties.builder()
                .expiration("1")
                .headers(Map.of("CC", List.of(ccKeys)))
                .toBytes();
        source.inside(() -> bodies.forEach(body -> source.leader.publish(
                new Message("", key, header, body.getBytes(StandardCharsets.UTF_8), true), null, 0, false)));
        source.inside(source::fsync);
        source.detachAll();
        elapse();
    }

    void elapse() {
        source.loop.advanceMillis(10_000);
    }

    static List<String> bodies(StoredQueue target) {
        return target.messages.stream().map(LeaderFixture::text).toList();
    }

    long pending() {
        return source.state.live().deadLetterCount();
    }
}
