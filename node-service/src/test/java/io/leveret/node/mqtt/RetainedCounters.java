package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.RETAIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

/**
 * Publishers that each write a rising counter round-robin to their own retained topics. The retained values of one
 * instant are therefore consecutive, and the live ones continue them.
 */
final class RetainedCounters implements AutoCloseable {
    static final String FILTER = "counters/#";

    private static final int TOPICS = 1_000;
    private static final int BURST = 10;
    private static final int LIVE_MESSAGES = 50;

    private final List<MqttClient> publishers;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> publishing = new ArrayList<>();
    /** Keeps the publishers slower than the subscribers, in bursts. */
    private final Semaphore permits = new Semaphore(0, true);

    private volatile boolean isStopped;

    RetainedCounters(List<MqttClient> publishers) throws IOException {
        this.publishers = publishers;
        for (int i = 0; i < publishers.size(); i++) {
            int number = i;
            publish(number, 0, TOPICS);
            publishing.add(threads.submit(() -> {
                for (int next = TOPICS; !isStopped; next += BURST) {
                    permits.acquire();
                    publish(number, next, BURST);
                }
                return null;
            }));
        }
    }

    private void publish(int publisher, int first, int count) throws IOException {
        MqttClient client = publishers.get(publisher);
        for (int value = first; value < first + count; value++) {
            String topic = "counters/" + publisher + "/" + value % TOPICS;
            client.sendPublish(client.nextId(), topic, String.valueOf(value).getBytes(UTF_8), 1 | RETAIN);
        }
        for (int i = 0; i < count; i++) {
            assertThat(client.expect(Type.PUBACK).code()).isLessThan(0x80);
        }
    }

    /** Runs the subscribers concurrently. */
    void runAll(List<Callable<?>> subscribers) throws Exception {
        for (Future<?> task : subscribers.stream().map(threads::submit).toList()) {
            task.get();
        }
        isStopped = true;
        permits.release(publishers.size());
        for (Future<?> task : publishing) {
            task.get();
        }
    }

    /** Subscribes several times on one connection, and checks every message. */
    Void subscribeRepeatedly(MqttClient client, int qos, int times) throws IOException {
        int[] latest = new int[publishers.size()];
        Arrays.fill(latest, -1);
        for (int i = 0; i < times; i++) {
            permits.release(40);
            assertThat(client.subscribe(FILTER, qos)).isEqualTo(qos);
            MqttPacket message = client.receive();
            for (; !message.isRetained(); message = client.receive()) {
                checkLive(message, latest);
            }
            checkRetained(client, message, latest);
            permits.release(LIVE_MESSAGES / BURST);
            for (int live = 0; live < LIVE_MESSAGES; live++) {
                checkLive(client.receive(), latest);
            }
        }
        client.disconnect();
        return null;
    }

    /** Subscribes, and checks what remains true if the retained messages come from several instants. */
    Void subscribeAcrossInstants(MqttClient client) throws IOException {
        int[] latestLive = new int[publishers.size()];
        Map<String, Integer> latest = new HashMap<>();
        Set<String> retainedTopics = new HashSet<>();
        permits.release(100);
        client.subscribe(FILTER, 1);
        for (int i = 0; retainedTopics.size() < TOPICS * publishers.size(); i++) {
            MqttPacket message = client.receive();
            int value = Integer.parseInt(message.text());
            int publisher = publisherOf(message);
            if (message.isRetained()) {
                assertThat(retainedTopics.add(message.topic()))
                        .as("%s is new", message)
                        .isTrue();
                assertThat(value).isGreaterThanOrEqualTo(latest.getOrDefault(message.topic(), 0));
            } else {
                assertThat(latestLive[publisher]).as("previous live value").isIn(0, value - 1);
                assertThat(value).isGreaterThan(latest.getOrDefault(message.topic(), 0));
                latestLive[publisher] = value;
            }
            latest.put(message.topic(), value);
            permits.release(i % 50 == 0 ? 1 : 0);
        }
        client.disconnect();
        return null;
    }

    private void checkRetained(MqttClient client, MqttPacket first, int[] latest) throws IOException {
        List<TreeSet<Integer>> values =
                publishers.stream().map(publisher -> new TreeSet<Integer>()).toList();
        for (int i = 0; i < TOPICS * publishers.size(); i++) {
            MqttPacket message = i == 0 ? first : client.receive();
            assertThat(message.isRetained()).as("%s is retained", message).isTrue();
            values.get(publisherOf(message)).add(Integer.valueOf(message.text()));
            permits.release(i % 100 == 0 ? 1 : 0);
        }
        for (int publisher = 0; publisher < latest.length; publisher++) {
            TreeSet<Integer> cut = values.get(publisher);
            assertThat(cut.size()).as("distinct values").isEqualTo(TOPICS);
            assertThat(cut.last() - cut.first()).as("span of the values").isEqualTo(TOPICS - 1);
            assertThat(latest[publisher]).as("last live value").isIn(-1, cut.last());
            latest[publisher] = cut.last();
        }
    }

    private static void checkLive(MqttPacket message, int[] latest) {
        int publisher = publisherOf(message);
        assertThat(message.isRetained()).as("%s is retained", message).isFalse();
        assertThat(latest[publisher]).as("retained value before a live one").isNotNegative();
        assertThat(Integer.parseInt(message.text())).as("live value").isEqualTo(++latest[publisher]);
    }

    private static int publisherOf(MqttPacket message) {
        return Integer.parseInt(message.topic().split("/", -1)[1]);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
