package io.leveret.system.differential;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.testing.StompClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.awaitility.Awaitility;

/** One broker in a comparison. It notes what its STOMP and AMQP clients see, without generated names. */
final class StompSide implements AutoCloseable {
    private final int port;
    private final Connection amqp;
    private final Channel channel;
    private final List<StompClient> clients = new ArrayList<>();
    private final List<String> seen = new ArrayList<>();

    StompSide(BrokerCluster cluster, int port) throws Exception {
        this.port = port;
        amqp = cluster.connect(1);
        channel = amqp.createChannel();
        channel.confirmSelect();
    }

    List<String> seen() {
        return seen;
    }

    private void note(String text) {
        seen.add(text.replaceAll("(session|amq\\.gen)-[\\w-]{22}", "$1"));
    }

    /** Logs in with exactly these headers. */
    Client client(String... headers) throws IOException {
        Client client = new Client();
        client.tell("CONNECT", "", headers).read();
        return client;
    }

    Client client() throws IOException {
        return client("accept-version:1.2");
    }

    final class Client {
        private final StompClient stomp = new StompClient(port);

        private Client() throws IOException {
            clients.add(stomp);
        }

        Client tell(String command, String body, String... headers) throws IOException {
            stomp.send(command, body, headers);
            return this;
        }

        /** Asks for a RECEIPT, and reads the next frame. */
        Client ask(String command, String body, String... headers) throws IOException {
            List<String> all = new ArrayList<>(List.of(headers));
            all.add("receipt:r");
            tell(command, body, all.toArray(String[]::new)).read();
            return this;
        }

        /** Reads a frame. Leveret adds {@code reason} and {@code receipt-id} to an ERROR, so these are not compared. */
        StompClient.Frame read() throws IOException {
            StompClient.Frame frame = stomp.next();
            Map<String, String> headers = new TreeMap<>(frame.headers());
            headers.remove("server");
            if (frame.command().equals("ERROR")) {
                headers.keySet().removeAll(List.of("reason", "receipt-id"));
                note("ERROR " + headers + " [" + frame.text() + "]");
            } else {
                note(frame.command() + " " + headers + " " + HexFormat.of().formatHex(frame.body()));
            }
            return frame;
        }
    }

    Channel channel() {
        return channel;
    }

    void publish(String exchange, String key, AMQP.BasicProperties properties, byte[] body) throws Exception {
        channel.basicPublish(exchange, key, properties, body);
        channel.waitForConfirmsOrDie();
    }

    /** Waits for a message, and takes it with AMQP. */
    GetResponse get(String queue) {
        GetResponse got = Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .until(() -> channel.basicGet(queue, true), Objects::nonNull);
        Map<String, Object> headers = got.getProps().getHeaders();
        note(got.getEnvelope() + " "
                + got.getProps().builder().headers(null).build() + " "
                + (headers == null ? null : new TreeMap<>(headers)) + " "
                + HexFormat.of().formatHex(got.getBody()) + ", left " + got.getMessageCount());
        return got;
    }

    /** Notes whether a queue exists, and whether it is equivalent to this declaration. */
    void probe(String queue, boolean isDurable, boolean isAutoDelete, Map<String, Object> arguments) throws Exception {
        Channel own = amqp.createChannel();
        try {
            own.queueDeclarePassive(queue);
            own.queueDeclare(queue, isDurable, false, isAutoDelete, arguments);
            note(queue + " is equivalent");
            own.close();
        } catch (IOException e) {
            note(queue + " "
                    + ((AMQP.Channel.Close) ((ShutdownSignalException) e.getCause()).getReason()).getReplyCode());
        }
    }

    @Override
    public void close() throws IOException {
        for (StompClient each : clients) {
            each.close();
        }
        amqp.abort();
    }
}
