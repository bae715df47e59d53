package io.leveret.system.bridges;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Envelope;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.workload.History;
import io.leveret.system.workload.LoadConsumer;
import io.leveret.system.workload.LoadPublisher;
import java.util.List;
import java.util.Map;

/** Messages on their way from one cluster to another: a publisher at one end, and a consumer at the other. */
final class Passage implements AutoCloseable {
    private static final int PER_TURN = 50;
    /** Where brokers tell another one how a message came. The latest entry is the first. */
    private static final List<String> WAYS = List.of("x-received-from", "x-shovelled");

    private final String name;
    private final boolean isMarking;
    private final History history = new History();
    private final LoadPublisher publisher;
    private final LoadConsumer consumer;

    /** One end. @param node to which the client connects */
    record End(BrokerCluster cluster, int node) {}

    /**
     * @param name of the queue in which the messages arrive, and their routing key
     * @param exchange to which they are published; "" for a queue of the same name
     * @param isMarking whether repeated messages are marked on this way
     */
    Passage(String name, End from, String exchange, End to, boolean isMarking) {
        this.name = name;
        this.isMarking = isMarking;
        publisher = new LoadPublisher(from.cluster(), from.node(), exchange, List.of(name), PER_TURN, history);
        publisher.stopAfter(0);
        consumer = new LoadConsumer(to.cluster(), to.node(), List.of(name), history) {
            @Override
            public boolean isRepeated(Envelope envelope, AMQP.BasicProperties properties) {
                return super.isRepeated(envelope, properties) || isToldAsRepeated(properties);
            }
        };
    }

    private static boolean isToldAsRepeated(AMQP.BasicProperties properties) {
        Map<String, Object> headers = properties.getHeaders() == null ? Map.of() : properties.getHeaders();
        return WAYS.stream()
                .anyMatch(each -> headers.get(each) instanceof List<?> way
                        && way.get(0) instanceof Map<?, ?> entry
                        && Boolean.TRUE.equals(entry.get("redelivered")));
    }

    void start() {
        consumer.start();
        publisher.start();
    }

    /** Publishes so many messages, counted from the start, and then waits. */
    void publishUntil(long count) {
        publisher.stopAfter(count);
    }

    long published() {
        return publisher.published();
    }

    long confirmed() {
        return history.confirmed();
    }

    /** Whether every publish is confirmed or nacked, and every confirmed message has arrived. */
    boolean isComplete() {
        return publisher.isAnswered() && history.missing() == 0;
    }

    /** Everything that must not happen, one sentence each. */
    List<String> problems() {
        return history.problems(0).stream()
                .filter(each -> isMarking || !each.matches("(repeated without a mark|out of order): .*"))
                .map(each -> name + ": " + each)
                .toList();
    }

    @Override
    public void close() {
        publisher.close();
        consumer.close();
    }

    @Override
    public String toString() {
        return "%s: %d confirmed, %d missing, %d repeated"
                .formatted(name, confirmed(), history.missing(), history.repeated());
    }
}
