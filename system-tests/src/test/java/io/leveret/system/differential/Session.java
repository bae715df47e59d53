package io.leveret.system.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.differential.Link.Command;
import io.leveret.system.harness.BrokerCluster.Answer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A client in a vhost of its own. It records what the broker sends, under headings whose order among each other AMQP leaves open. It
 * opens its channels and its connection again when the broker closes them.
 */
final class Session implements AutoCloseable {
    static final String ANSWER = "answer";

    private static final int PROBE = 99;

    /** A broker under test. */
    interface Broker {
        int amqpPort();

        Answer api(String method, String path, String body) throws IOException, InterruptedException;
    }

    private static final class Channel {
        private final NavigableSet<Long> unacked = new TreeSet<>();
        private final NavigableSet<Long> confirmed = new TreeSet<>();
    }

    private final Broker broker;
    private final String vhost;
    private final Map<Integer, Channel> channels = new TreeMap<>();
    private final Map<String, List<String>> seen = new TreeMap<>();
    private Link link;

    Session(Broker broker, String vhost) throws IOException, InterruptedException {
        this.broker = broker;
        this.vhost = vhost;
        assertThat(broker.api("PUT", "/api/vhosts/" + vhost, "{}").status()).isEqualTo(201);
        assertThat(api("PUT", "permissions/~/guest", "{\"configure\":\".*\",\"write\":\".*\",\"read\":\".*\"}")
                        .status())
                .isIn(201, 204);
        link = new Link(broker.amqpPort(), vhost);
    }

    /** @param path a tilde stands for the vhost */
    Answer api(String method, String path, String body) throws IOException, InterruptedException {
        return broker.api(method, "/api/" + path.replace("~", vhost), body);
    }

    void record(String heading, String text) {
        seen.computeIfAbsent(heading, none -> new ArrayList<>())
                .add(text.replaceAll("amq\\.(gen|ctag)-[\\w-]+", "amq.$1-*")
                        .replaceAll("(time=T:|\"time\":)\\d+", "$1*"));
    }

    void forget() {
        seen.clear();
    }

    void call(int channel, Method method, List<?> fields) throws IOException {
        open(channel);
        link.send(channel, method, fields);
        switch (method) {
            case CLOSE -> readUntil(channel, Method.CLOSE_OK);
            case CHANNEL_CLOSE -> readUntil(channel, Method.CHANNEL_CLOSE_OK);
            case COMMIT -> readUntil(channel, Method.COMMIT_OK); // RabbitMQ takes no other command meanwhile
            default -> roundTrip(channel);
        }
    }

    void publish(int channel, List<?> fields, Map<String, Object> properties, String body) throws IOException {
        open(channel);
        link.send(channel, Method.PUBLISH, fields);
        link.sendContent(channel, properties, body);
        roundTrip(channel);
    }

    /** The oldest or the newest delivery tag that was not given out by this method yet; 1 if there is none. */
    long takeTag(int channel, boolean isOldest) throws IOException {
        NavigableSet<Long> tags = open(channel).unacked;
        return tags.isEmpty() ? 1 : isOldest ? tags.pollFirst() : tags.pollLast();
    }

    private Channel open(int channel) throws IOException {
        while (channel != 0 && !channels.containsKey(channel)) {
            channels.put(channel, new Channel());
            link.send(channel, Method.CHANNEL_OPEN, List.of(""));
            readUntil(channel, Method.CHANNEL_OPEN_OK);
        }
        return channels.get(channel);
    }

    /** Returns when the channel has run its earlier commands. access.request has a response and no effect. */
    private void roundTrip(int channel) throws IOException {
        if (channels.containsKey(channel)) {
            link.send(channel, Method.ACCESS, List.of("/data", 0));
            readUntil(channel, Method.ACCESS_OK);
        }
    }

    /** What was seen since {@link #forget}, with the present numbers of messages and consumers of the queues. */
    Map<String, List<String>> look(List<String> queues) throws IOException {
        seen.remove("queues");
        for (String queue : queues) {
            call(PROBE, Method.DECLARE, List.of(0, queue, 1, Map.of()));
        }
        for (int channel : List.copyOf(channels.keySet())) {
            roundTrip(channel);
        }
        Map<String, List<String>> copy = new TreeMap<>();
        seen.forEach((heading, texts) -> copy.put(heading, List.copyOf(texts)));
        return copy;
    }

    private void readUntil(int channel, Method wanted) throws IOException {
        while (true) {
            Command next = link.next();
            if (!take(next)
                    || (next.channel() == channel
                            && (next.method() == wanted || next.method() == Method.CHANNEL_CLOSE))) {
                return;
            }
        }
    }

    /** @return false if the connection has ended */
    private boolean take(Command command) throws IOException {
        int number = command.channel();
        String text = command.method() + " " + command.fields() + " " + command.content();
        switch (command.method()) {
            case ACCESS_OK, CHANNEL_OPEN_OK -> {}
            case CLOSE, CLOSE_OK -> {
                record(ANSWER, text);
                reconnect(command.method() == Method.CLOSE);
                return false;
            }
            case CHANNEL_CLOSE -> {
                record(
                        number == PROBE ? "queues" : ANSWER,
                        number == PROBE ? command.fields().get(0).toString() : text);
                link.send(number, Method.CHANNEL_CLOSE_OK, List.of());
                channels.remove(number);
            }
            case CHANNEL_CLOSE_OK -> channels.remove(number);
            case ACK, NACK -> confirm(command);
            case DELIVER, GET_OK -> {
                boolean isGet = command.method() == Method.GET_OK;
                channels.get(number).unacked.add((Long) command.fields().get(isGet ? 0 : 1));
                record(isGet ? ANSWER : "deliveries " + number, text);
            }
            case RETURN, CANCEL -> record(command.method() + " " + number, text);
            default -> record(number == PROBE ? "queues" : ANSWER, text);
        }
        return true;
    }

    /** A broker may confirm publishes one by one or together. */
    private void confirm(Command command) {
        long last = (Long) command.fields().get(0);
        boolean isMultiple = ((Long) command.fields().get(1) & 1) != 0;
        for (long tag = isMultiple ? 1 : last; tag <= last; tag++) {
            if (channels.get(command.channel()).confirmed.add(tag)) {
                record(
                        "confirm " + command.channel() + "/" + tag,
                        command.method().name());
            }
        }
    }

    private void reconnect(boolean isAsked) throws IOException {
        if (isAsked) {
            link.send(0, Method.CLOSE_OK, List.of());
        }
        link.close();
        channels.clear();
        link = new Link(broker.amqpPort(), vhost);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        link.close();
        assertThat(api("DELETE", "vhosts/~", "").status()).isEqualTo(204);
    }
}
