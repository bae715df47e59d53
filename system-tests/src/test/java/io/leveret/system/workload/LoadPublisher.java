package io.leveret.system.workload;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.BrokerCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** Publishes with confirms. An unconfirmed publish is never resent, so each message is published once. */
public final class LoadPublisher extends LoadClient {
    /** Maximum number of outstanding publishes per channel. */
    private static final int MAX_UNANSWERED = 500;

    private final String exchange;
    private final List<String> queues;
    private final int perTurn;
    private final History history;
    private @Nullable Channel channel;
    private String channelName = "";
    private int published;
    /** On all channels. */
    private volatile long publishedSoFar;

    private volatile long publishedMax = Long.MAX_VALUE;
    private volatile ConcurrentNavigableMap<Long, History.Publish> unanswered = new ConcurrentSkipListMap<>();

    /**
     * @param exchange "" for the queues themselves
     * @param queues the routing keys, and the names of the queues in which the messages arrive
     * @param perTurn so many messages are published to each queue at a time
     */
    public LoadPublisher(
            BrokerCluster cluster, int node, String exchange, List<String> queues, int perTurn, History history) {
        super(cluster, "publisher", node);
        this.exchange = exchange;
        this.queues = queues;
        this.perTurn = perTurn;
        this.history = history;
    }

    @Override
    void begin(Channel opened, String name) throws IOException {
        ConcurrentNavigableMap<Long, History.Publish> waiting = new ConcurrentSkipListMap<>();
        opened.addConfirmListener(
                (tag, isMultiple) -> answer(waiting, tag, isMultiple, History.Answer.ACK),
                (tag, isMultiple) -> answer(waiting, tag, isMultiple, History.Answer.NACK));
        opened.addReturnListener(back -> waiting.values().stream()
                .filter(each -> each.value.equals(value(back.getBody())))
                .forEach(each -> each.answer(History.Answer.RETURNED)));
        opened.confirmSelect();
        channel = opened;
        channelName = name;
        published = 0;
        unanswered = waiting;
    }

    private static String value(byte[] body) {
        String text = new String(body, StandardCharsets.UTF_8);
        return text.substring(0, Math.max(0, text.indexOf('|')));
    }

    private static void answer(
            ConcurrentNavigableMap<Long, History.Publish> waiting,
            long tag,
            boolean isMultiple,
            History.Answer answer) {
        var answered = isMultiple ? waiting.headMap(tag, true) : waiting.subMap(tag, true, tag, true);
        answered.values().forEach(each -> each.answer(answer));
        answered.clear();
    }

    @Override
    void work() throws IOException {
        for (int i = 0; i < perTurn && publishedSoFar < publishedMax && unanswered.size() <= MAX_UNANSWERED; i++) {
            for (String queue : queues) {
                publish(queue);
            }
        }
    }

    private void publish(String queue) throws IOException {
        if (channel == null) {
            return;
        }
        published++;
        publishedSoFar++;
        History.Publish publish = history.publish(channelName + "." + published, queue, node);
        unanswered.put(channel.getNextPublishSeqNo(), publish);
        channel.basicPublish(exchange, queue, true, MessageProperties.MINIMAL_PERSISTENT_BASIC, publish.body());
    }

    public void stopPublishing() {
        stopAfter(0);
    }

    /** Publishes so many messages, counted from the start, and then waits. */
    public void stopAfter(long count) {
        publishedMax = count;
    }

    public long published() {
        return publishedSoFar;
    }

    /** Whether all publishes on an open connection are confirmed or nacked. */
    public boolean isAnswered() {
        return !isConnected() || unanswered.isEmpty();
    }
}
