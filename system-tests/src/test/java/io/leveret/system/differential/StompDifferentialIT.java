package io.leveret.system.differential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import io.leveret.system.differential.StompSide.Client;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.RabbitMqCluster;
import io.leveret.testing.FreePorts;
import io.leveret.testing.StompClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** STOMP clients, and the AMQP clients at the other end of their queues, see the same as with RabbitMQ 3.13.7. */
@Tag("rabbitmq")
class StompDifferentialIT {
    private static final List<String> LETTERS =
            List.of("a", "Z", "7", " ", ":", "\\", "\n", "%", "/", ".", "é", "\uD83D\uDE00");
    private static final List<String> TEXT_PROPERTIES =
            List.of("content-type", "content-encoding", "correlation-id", "amqp-message-id", "type", "app-id");
    private static final long SEED = Long.getLong("differential.from", 1);
    private static final int ROUNDS = Integer.getInteger("differential.rounds", 150);

    private static RabbitMqCluster rabbit;
    private static int rabbitPort;
    private static Cluster leveret;

    private interface Scenario {
        void run(StompSide side) throws Exception;
    }

    @BeforeAll
    static void start(@TempDir Path files) throws Exception {
        rabbitPort = FreePorts.choose(1).get(0);
        Files.writeString(files.resolve("enabled_plugins"), "[rabbitmq_stomp].");
        Files.writeString(files.resolve("rabbitmq.conf"), "stomp.listeners.tcp.1 = 127.0.0.1:" + rabbitPort + "\n");
        rabbit = RabbitMqCluster.startFrom(files);
        leveret = Cluster.startWithoutAdmin(
                "stomp",
                1,
                Map.of(
                        "LEVERET_STOMP",
                        "true",
                        "LEVERET_BIND",
                        "127.0.0.1",
                        "LEVERET_STOMP_LOGIN_TIMEOUT_SECONDS",
                        "60"));
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : new AutoCloseable[] {rabbit, leveret}) {
            if (each != null) {
                each.close();
            }
        }
    }

    private static void compare(Scenario scenario) throws Exception {
        try (StompSide expected = new StompSide(rabbit, rabbitPort);
                StompSide actual = new StompSide(leveret, leveret.stompPort(1))) {
            scenario.run(expected);
            scenario.run(actual);
            assertThat(String.join("\n", actual.seen())).isEqualTo(String.join("\n", expected.seen()));
        }
    }

    @Test
    void logins() throws Exception {
        compare(side -> {
            for (String each : List.of(
                    "login:guest",
                    "accept-version:1.0,1.1",
                    "accept-version:1.2,1.1,9",
                    "accept-version:9",
                    "heart-beat:100,20000",
                    "heart-beat:0,5",
                    "passcode:wrong",
                    "login:nobody",
                    "host:/",
                    "host:localhost")) {
                side.client(each);
            }
            side.client().ask("DISCONNECT", "").read();
        });
    }

    @Test
    void anInvalidFrameGetsAnErrorAndTheConnectionStays() throws Exception {
        compare(side -> {
            Client client = side.client();
            for (String each : List.of(
                    "",
                    "/queue/",
                    "/queue",
                    "/queue/a/b",
                    "/topic/",
                    "/topic/a/b",
                    "/exchange/",
                    "/exchange//k",
                    "/exchange/a/b/c",
                    "/amq/queue/",
                    "/amq/q",
                    "/temp-queue/t",
                    "/other/a",
                    "a/b",
                    "/reply-queue")) {
                client.ask("SEND", "", "destination:" + each);
                client.ask("SUBSCRIBE", "", "id:0", "destination:" + each);
            }
            for (String each :
                    List.of("SEND", "SUBSCRIBE", "UNSUBSCRIBE", "ACK", "NACK", "BEGIN", "COMMIT", "ABORT", "OTHER")) {
                client.ask(each, "");
            }
            client.ask("SEND", "", "destination:/topic/a", "message-id:1")
                    .ask("SEND", "", "destination:/topic/a", "transaction:none")
                    .ask("COMMIT", "", "transaction:none")
                    .ask("SUBSCRIBE", "", "destination:/topic/a", "durable:true")
                    .ask("UNSUBSCRIBE", "", "id:none")
                    .ask("UNSUBSCRIBE", "", "id:/temp-queue/t")
                    .ask("ACK", "", "id:nonsense")
                    .ask("ACK", "", "id:T_none@@session@@1")
                    .ask("SEND", "routed nowhere", "destination:/amq/queue/missing");
        });
    }

    @Test
    void aRefusalOfTheBrokerClosesTheConnection() throws Exception {
        compare(side -> {
            side.channel().queueDeclare("limited", true, false, false, Map.of("x-max-length", 1));
            for (List<String> each : List.of(
                    List.of("SEND", "destination:/exchange/missing/k", "a:b"),
                    List.of("SEND", "destination:/queue/limited", "a:b"),
                    List.of("SEND", "destination:/queue/amq.reserved", "a:b"),
                    List.of("SEND", "destination:/topic/a", "user-id:other"),
                    List.of("SEND", "destination:/topic/a", "expiration:soon"),
                    List.of("SUBSCRIBE", "destination:/amq/queue/missing", "id:0"),
                    List.of("SUBSCRIBE", "destination:/exchange/missing/k", "id:0"))) {
                Client client = side.client().tell(each.get(0), "", each.get(1), each.get(2));
                client.read();
                client.read();
            }
            Client twice = side.client().ask("SUBSCRIBE", "", "destination:/topic/a", "id:0");
            twice.tell("SUBSCRIBE", "", "destination:/topic/b", "id:0").read();
        });
    }

    @Test
    void theErrorForADeletedQueueNamesTheSubscription() throws Exception {
        compare(side -> {
            for (String header : List.of("id:7", "a:b")) {
                Client client =
                        side.client("accept-version:1.0").ask("SUBSCRIBE", "", "destination:/queue/lost", header);
                side.channel().queueDelete("lost");
                client.read();
            }
        });
    }

    @Test
    void eachKindOfDestination() throws Exception {
        compare(side -> {
            side.channel().queueDeclare("existing", false, false, false, null);
            for (String each : List.of(
                    "plain",
                    "/queue/a%2Fb",
                    "/queue/größe 100%",
                    "/amq/queue/existing",
                    "/topic/a.b",
                    "/exchange/amq.fanout",
                    "/exchange/amq.direct/k%2F",
                    "/exchange/amq.topic/k",
                    "/exchange/amq.direct/")) {
                Client subscriber = side.client().ask("SUBSCRIBE", "", "destination:" + each, "id:0");
                side.client().ask("SEND", each, "destination:" + each);
                subscriber.read();
                subscriber.ask("UNSUBSCRIBE", "", "id:0");
            }
            Client wildcard = side.client().ask("SUBSCRIBE", "", "destination:/topic/x.*", "id:0");
            side.publish("amq.topic", "x.y", null, new byte[] {0, -1});
            wildcard.read();
        });
    }

    @Test
    void theReceiptOfASubscribePrecedesItsMessages() throws Exception {
        compare(side -> {
            String queue = "destination:/queue/backlog";
            Client client = side.client();
            for (int i = 0; i < 20; i++) {
                client.tell("SEND", "m" + i, queue, "persistent:true");
                client.ask("SUBSCRIBE", "", queue, "id:" + i).read();
                client.ask("UNSUBSCRIBE", "", "id:" + i);
            }
            client.ask("SEND", "waiting", "destination:/queue/named", "durable:false", "exclusive:false");
            client.ask("SUBSCRIBE", "", "destination:/topic/named", "id:named", "x-queue-name:named")
                    .read();
        });
    }

    @Test
    void aSendDoesNotDeclareAnAutoDeleteQueueAgain() throws Exception {
        compare(side -> {
            String queue = "destination:/queue/notices";
            Client server = side.client().ask("SEND", "welcome", queue, "auto-delete:true");
            side.channel().queueDelete("notices");
            server.ask("SEND", "dropped", queue, "auto-delete:true");
            side.probe("notices", true, true, null);
        });
    }

    @Test
    void theQueuesThatHeadersAskFor() throws Exception {
        compare(side -> {
            Client client = side.client();
            List<String> flags = List.of(
                    "a:b",
                    "durable:false",
                    "persistent:false",
                    "durable:true",
                    "auto-delete:true",
                    "auto-delete:false",
                    "exclusive:true",
                    "exclusive:false");
            int id = 0;
            for (String kind : List.of("/queue/flags", "/topic/flags", "/exchange/amq.direct/flags")) {
                for (String flag : flags) {
                    String name = "flags" + ++id;
                    client.ask("SUBSCRIBE", "", "destination:" + kind + id, "id:" + id, "x-queue-name:" + name, flag);
                    for (int both = 0; both < 4; both++) {
                        side.probe(name, both / 2 == 1, both % 2 == 1, null);
                    }
                }
            }
            client.ask(
                    "SEND",
                    "",
                    "destination:/queue/arguments",
                    "x-message-ttl:60000",
                    "x-expires:600000",
                    "x-max-length:5",
                    "x-max-length-bytes:500",
                    "x-max-priority:3",
                    "x-dead-letter-exchange:amq.direct",
                    "x-dead-letter-routing-key:k");
            side.probe(
                    "arguments",
                    true,
                    false,
                    Map.of(
                            "x-message-ttl",
                            60_000,
                            "x-expires",
                            600_000,
                            "x-max-length",
                            5,
                            "x-max-length-bytes",
                            500,
                            "x-max-priority",
                            3,
                            "x-dead-letter-exchange",
                            "amq.direct",
                            "x-dead-letter-routing-key",
                            "k"));
            client.ask("SEND", "", "destination:/queue/quorum", "x-queue-type:quorum");
            side.probe("quorum", true, false, Map.of("x-queue-type", "quorum"));
        });
    }

    @Test
    void durableSubscriptionsKeepTheirBacklogUnderTheSameNames() throws Exception {
        Map<String, String> queues = Map.of(
                "/topic/d",
                "AbMDPOybFtOh-MaXHRzKdQ",
                "/topic/größe%2F",
                "33NQwMg28jGaen1IIdKaxw",
                "/exchange/amq.fanout",
                "1zVT0ROg_e1G45s1tF3Fpg");
        compare(side -> {
            for (Map.Entry<String, String> each : queues.entrySet()) {
                String[] durable = {
                    "destination:" + each.getKey(), "id:7", "durable:true", "auto-delete:false", "exclusive:false"
                };
                String queue = "stomp-subscription-" + each.getValue();
                side.client().ask("SUBSCRIBE", "", durable).ask("DISCONNECT", "");
                Client client = side.client().ask("SEND", "backlog", "destination:" + each.getKey());
                assertThat(side.channel().queueDeclarePassive(queue).getMessageCount())
                        .isEqualTo(1);
                client.ask("SUBSCRIBE", "", durable).read();
                client.ask("UNSUBSCRIBE", "", durable);
                side.probe(queue, true, false, null);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.0", "1.1", "1.2"})
    void acknowledgementsAndPrefetch(String version) throws Exception {
        compare(side -> {
            String id = version.equals("1.2") ? "id:" : "message-id:";
            for (String mode : List.of("client", "client-individual")) {
                String queue = mode + version;
                Client client = side.client("accept-version:" + version);
                for (int i = 1; i <= 5; i++) {
                    client.ask("SEND", "m" + i, "destination:" + queue, "spaces:  around ");
                }
                client.ask(
                        "SUBSCRIBE",
                        "",
                        "destination:" + queue,
                        "ack:" + mode,
                        "prefetch-count:2",
                        version.equals("1.0") ? "a:b" : "id:s");
                client.read();
                client.tell("ACK", "", id + client.read().header("message-id"));
                StompClient.Frame last = client.read();
                last = mode.equals("client") ? client.read() : last;
                client.tell("NACK", "", id + last.header("message-id"));
                last = client.read();
                last = mode.equals("client") ? client.read() : last;
                client.tell("NACK", "", id + last.header("message-id"), "requeue:false")
                        .read();
                client.ask("DISCONNECT", "");
            }
        });
    }

    @Test
    void anAckOrNackMayEchoTheHeadersOfItsMessage() throws Exception {
        compare(side -> {
            String queue = "destination:/queue/echo";
            Client client = side.client("accept-version:1.0");
            client.tell("SEND", "first", queue).tell("SEND", "second", queue).tell("SEND", "third", queue);
            client.ask("SUBSCRIBE", "", queue, "ack:client", "prefetch-count:1");
            for (String command : List.of("ACK", "NACK", "ACK", "ACK")) {
                client.tell(
                        command,
                        "",
                        client.read().headers().entrySet().stream()
                                .map(header -> header.getKey() + ":" + header.getValue())
                                .toArray(String[]::new));
            }
            client.ask("DISCONNECT", "");
        });
    }

    @Test
    void transactions() throws Exception {
        compare(side -> {
            String queue = "destination:/queue/transactions";
            Client client = side.client().ask("BEGIN", "", "transaction:a").ask("BEGIN", "", "transaction:b");
            client.tell("SEND", "aborted", queue, "transaction:a").tell("SEND", "committed", queue, "transaction:b");
            client.ask("SEND", "outside", queue).ask("ABORT", "", "transaction:a");
            side.get("transactions");
            client.ask("COMMIT", "", "transaction:b")
                    .ask("COMMIT", "", "transaction:b")
                    .ask("SEND", "last", queue);

            client.ask("SUBSCRIBE", "", queue, "id:0", "ack:client-individual");
            String first = client.read().header("ack");
            String second = client.read().header("ack");
            client.ask("BEGIN", "", "transaction:a")
                    .ask("ACK", "", "id:" + first, "transaction:a")
                    .ask("ABORT", "", "transaction:a");
            client.ask("BEGIN", "", "transaction:a")
                    .ask("ACK", "", "id:" + second, "transaction:a")
                    .ask("COMMIT", "", "transaction:a");
            client.ask("DISCONNECT", "");
            side.get("transactions");
        });
    }

    @Test
    void requestsAndRepliesAcrossProtocols() throws Exception {
        compare(side -> {
            Client client = side.client().ask("SEND", "1", "destination:/queue/requests", "reply-to:/temp-queue/t");
            side.publish("", side.get("requests").getProps().getReplyTo(), null, "from AMQP".getBytes(UTF_8));
            client.read();

            Client server = side.client().ask("SUBSCRIBE", "", "destination:/queue/requests", "id:0");
            client.ask("SEND", "2", "destination:/queue/requests", "reply-to:/temp-queue/t");
            server.ask("SEND", "from STOMP", "destination:" + server.read().header("reply-to"));
            client.read();

            String replies = side.channel().queueDeclare().getQueue();
            side.publish(
                    "",
                    "requests",
                    new AMQP.BasicProperties.Builder().replyTo(replies).build(),
                    new byte[0]);
            server.ask("SEND", "to AMQP", "destination:" + server.read().header("reply-to"));
            side.get(replies);

            client.ask("SEND", "3", "destination:/queue/requests", "reply-to:/queue/answers");
            server.read();
        });
    }

    @Test
    void randomMessagesFromStompToAmqpAndToStomp() throws Exception {
        compare(side -> {
            Random random = new Random(SEED);
            side.channel()
                    .queueBind(
                            side.channel()
                                    .queueDeclare("fromStomp", false, false, false, null)
                                    .getQueue(),
                            "amq.topic",
                            "out");
            Client subscriber = side.client().ask("SUBSCRIBE", "", "destination:/topic/out", "id:0");
            Client sender = side.client();
            for (int round = 0; round < ROUNDS; round++) {
                String body = text(random);
                List<String> headers = new ArrayList<>(List.of("destination:/topic/out"));
                for (int i = random.nextInt(6); i > 0; i--) {
                    headers.add(pick(
                            random,
                            List.of(
                                    pick(random, TEXT_PROPERTIES) + ":" + escaped(text(random)),
                                    "k" + escaped(text(random)) + ":" + escaped(text(random)),
                                    "url:http://raw:80",
                                    "persistent:" + pick(random, List.of("true", "false", "yes")),
                                    "priority:" + random.nextInt(256),
                                    "timestamp:" + random.nextInt(Integer.MAX_VALUE),
                                    "expiration:600000",
                                    "user-id:guest",
                                    "content-length:" + body.getBytes(UTF_8).length)));
                }
                sender.ask("SEND", body, headers.toArray(String[]::new));
                side.get("fromStomp");
                subscriber.read();
            }
        });
    }

    @Test
    void randomMessagesFromAmqpToStomp() throws Exception {
        compare(side -> {
            Random random = new Random(SEED);
            Client subscriber = side.client().ask("SUBSCRIBE", "", "destination:/exchange/amq.headers", "id:0");
            for (int round = 0; round < ROUNDS; round++) {
                Map<String, Object> headers = new HashMap<>();
                for (int i = random.nextInt(5); i > 0; i--) {
                    headers.put(
                            "k" + text(random),
                            pick(
                                    random,
                                    List.of(
                                            text(random),
                                            random.nextInt(),
                                            random.nextLong(),
                                            true,
                                            0.5,
                                            (short) 1,
                                            List.of("a"),
                                            Map.of("a", 1),
                                            new Date(0))));
                }
                AMQP.BasicProperties properties = new AMQP.BasicProperties.Builder()
                        .headers(headers)
                        .contentType(perhaps(random, text(random)))
                        .correlationId(perhaps(random, text(random)))
                        .messageId(perhaps(random, text(random)))
                        .replyTo(perhaps(random, pick(random, List.of("q", "/topic/t", "a/b"))))
                        .deliveryMode(perhaps(random, 1 + random.nextInt(2)))
                        .priority(perhaps(random, random.nextInt(256)))
                        .timestamp(perhaps(random, new Date(1_000L * random.nextInt(Integer.MAX_VALUE))))
                        .appId(perhaps(random, text(random)))
                        .build();
                byte[] body = new byte[random.nextInt(20)];
                random.nextBytes(body);
                side.publish("amq.headers", text(random), properties, body);
                subscriber.read();
            }
        });
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static <T> T perhaps(Random random, T value) {
        return random.nextBoolean() ? value : null;
    }

    private static String text(Random random) {
        return random.ints(random.nextInt(6), 0, LETTERS.size())
                .mapToObj(LETTERS::get)
                .collect(Collectors.joining());
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\\\").replace(":", "\\c").replace("\n", "\\n");
    }
}
