package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.model.view.BrowsedMessage;
import io.leveret.model.view.BrowsedMessage.BodyPart;
import io.leveret.model.view.MessagePage;
import io.leveret.model.view.MessagePage.Group;
import io.leveret.model.view.MoveView;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.server.ControlFixture;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Browses real queues through the control API, and moves and deletes the messages that it finds. */
@Timeout(120)
class MessageBrowserTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Map<String, Object> ON_DISK = Map.of("x-queue-mode", "lazy");
    private static final Map<String, Object> RETRYING =
            Map.of("x-delayed-retry-type", "all", "x-delayed-retry-min", 3_600_000);

    @TempDir
    static Path directory;

    private static ControlFixture node;
    private static Connection connection;
    private Channel channel;

    @BeforeAll
    static void startNode() throws Exception {
        node = new ControlFixture(directory);
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort);
        connection = factory.newConnection();
    }

    @AfterAll
    static void stopNode() throws Exception {
        connection.abort();
        node.close();
    }

    @BeforeEach
    void emptyQueues() throws Exception {
        channel = connection.createChannel();
        channel.confirmSelect();
        declare("q", ON_DISK);
        declare("to", Map.of());
    }

    @AfterEach
    void closeChannel() throws IOException {
        channel.abort();
    }

    @Test
    void onlySearchIsTolerantAndAMoveTakesWhatItFinds() throws Exception {
        String order = "{\"order\": \"A-1338\", \"city\": \"Z\\u00fcrich\"}";
        channel.basicPublish("", "q", headers(Map.of("tenant", "Acme")), bytes(order));
        channel.basicPublish("", "q", headers(Map.of("BCC", List.of("acme"))), bytes("A-1339"));
        channel.waitForConfirmsOrDie();

        for (String term : List.of("a-1338", "A-1338 ", "Zürich", "ACME")) {
            assertThat(search("q", "{'search':'" + term + "'}")).as(term).containsExactly(order);
            assertThat(search("q", "{'text':'" + term + "'}")).as(term).isEmpty();
        }
        move("{'action':'move','destination':'to','filter':{'search':'zürich '}}");
        assertThat(drain("to")).containsExactly(order);
        assertThat(drain("q")).containsExactly("A-1339");
    }

    @Test
    void lastIdOfDryRunExcludesLaterMatches() throws Exception {
        String deletion = "{'action':'delete','filter':{'state':'ready'},";
        assertThat(move(deletion + "'dry_run':true}").moved()).isZero();
        publish("q", 2);
        String lastId =
                "'last_id':'" + move(deletion + "'dry_run':true}").request().lastId() + "'}";
        channel.basicGet("q", true);
        publish("q", 3);

        expect(400, start("{'action':'delete','count':2," + lastId));
        assertThat(move(deletion + "'count':2," + lastId).moved()).isEqualTo(1);
        assertThat(drain("q")).isEqualTo(numbers(0, 3));
    }

    @Test
    void browsingAndDryRunsChangeNoFlagCountOrOrder() throws Exception {
        declare("q", Map.of("x-queue-type", "quorum", "x-delivery-limit", 0));
        publish("q", 600);
        for (int round = 0; round < 3; round++) {
            assertThat(search("q", "{}")).isEqualTo(numbers(0, 600));
            assertThat(search("q", "{'body':'599'}")).containsExactly("599");
            assertThat(move("{'action':'move','destination':'to','dry_run':true}")
                            .destinations())
                    .isEqualTo(Map.of("to", 600L));
        }
        assertThat(drain("q")).isEqualTo(numbers(0, 600));
        assertThat(drain("to")).isEmpty();
    }

    @Test
    void aPageStartsAtAnyPositionAndItsCursorOutlivesItsMessage() throws Exception {
        assertThat(browse("q", "'count':5").next()).isNull();
        publish("q", 1_500);

        MessagePage page = browse("q", "'offset':1200,'count':100");
        assertThat(payloads(page)).isEqualTo(numbers(1_200, 1_300));
        assertThat(page.messages().get(99).position()).isEqualTo(1_299);
        assertThat(List.of(page.position(), page.total(), page.scanned())).containsExactly(1_300L, 1_500L, 100L);

        move("{'action':'delete','ids':['" + page.next() + "']}");
        publish("q", 1);
        MessagePage rest = browse("q", "'count':200,'after':'" + page.next() + "','until':'" + page.until() + "'");
        assertThat(payloads(rest)).isEqualTo(numbers(1_300, 1_500));
        assertThat(rest.next()).isNull();
        assertThat(browse("q", "'offset':9999,'count':1").messages()).isEmpty();
        expect(404, "no longer in queue", node.get("/queues/%2F/q/messages/" + page.next()));
    }

    @Test
    void readyUnackedAndRetryingMessagesAreShownAndOnlyUnackedOnesStay() throws Exception {
        declare("q", RETRYING);
        publish("q", 3);
        channel.basicReject(channel.basicGet("q", false).getEnvelope().getDeliveryTag(), true);
        channel.basicGet("q", false);

        List<BrowsedMessage> messages = browse("q", "'count':9").messages();
        assertThat(messages)
                .extracting(message -> message.state() + " " + message.deliveryCount())
                .containsExactly("retrying 1", "unacked 0", "ready 0");
        assertThat(messages.get(0).dueAtMillis()).isGreaterThan(System.currentTimeMillis());
        assertThat(search("q", "{'state':'retrying'}")).containsExactly("0");
        expect(200, "\"state\":\"retrying\"", node.get("/queues/%2F/q/tail"));

        // Neither is a dead letter, so both return to where they were.
        assertThat(move("{'action':'requeue','filter':{'routing_key':'q'}}").moved())
                .isZero();
        assertThat(browse("q", "'count':9").messages()).isEqualTo(messages);

        MoveView move = move("{'action':'move','destination':'to','filter':{'routing_key':'q'}}");
        assertThat(move.kept()).isEqualTo(Map.of("it is unacked", 1L));
        assertThat(drain("to")).containsExactly("0 redelivered", "2");
    }

    @Test
    void delayedMessagesAreShownToTheReadersOfTheirExchange() throws Exception {
        channel.exchangeDeclare("later", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
        channel.queueBind("to", "later", "");
        channel.basicPublish("later", "", headers(Map.of("x-delay", 3_600_000)), bytes("soon"));
        channel.waitForConfirmsOrDie();
        String path = "/queues/%2F/amq.delayed.later/";

        BrowsedMessage message =
                browse("amq.delayed.later", "'count':9").messages().get(0);
        assertThat(message.state()).isEqualTo(BrowsedMessage.DELAYED);
        assertThat(message.dueAtMillis()).isGreaterThan(System.currentTimeMillis());
        assertThat(message.expiresAtMillis()).isNull();

        String delete = "{\"action\":\"delete\",\"ids\":[\"" + message.id() + "\"]}";
        send("PUT", "/users/reader", "{'password':'pw','tags':'management'}");
        send("PUT", "/permissions/%2F/reader", "{'configure':'','write':'','read':'^amq'}");
        expect(401, node.ask("POST", path + "browse", "{}", "reader"));
        expect(401, node.ask("GET", path + "messages/" + message.id(), "", "reader"));
        expect(401, node.ask("GET", path + "messages/" + message.id() + "/body", "", "reader"));
        send("PUT", "/permissions/%2F/reader", "{'configure':'','write':'','read':'later'}");
        expect(200, node.ask("POST", path + "browse", "{}", "reader"));
        expect(200, "soon", node.ask("GET", path + "messages/" + message.id() + "?truncate=9", "", "reader"));
        expect(401, node.ask("POST", path + "extended-moves", delete, "reader"));
        expect(201, node.ask("POST", path + "extended-moves", delete));
        await().until(() -> browse("amq.delayed.later", "'count':9").total() == 0);
        assertThat(drain("to")).isEmpty();
    }

    @Test
    void eachConditionSelectsItsMessagesAndNoneRevealsBcc() throws Exception {
        channel.queueBind("q", "amq.fanout", "");
        channel.basicPublish("amq.fanout", "eu", headers(Map.of("tenant", "a=b", "n", 7)), bytes("grüße"));
        channel.basicPublish("amq.fanout", "us", headers(Map.of("BCC", List.of("hidden"), "n", 77)), bytes("two"));
        channel.basicPublish(
                "amq.fanout",
                "us",
                new AMQP.BasicProperties.Builder().messageId("m-3").build(),
                bytes("three"));
        channel.waitForConfirmsOrDie();

        assertThat(search("q", "{'body':'üß'}")).containsExactly("grüße");
        assertThat(search("q", "{'header':'tenant=a=b'}")).containsExactly("grüße");
        assertThat(search("q", "{'header':'n=7'}")).containsExactly("grüße");
        assertThat(search("q", "{'header':'n'}")).containsExactly("grüße", "two");
        assertThat(search("q", "{'header':'n','routing_key':'us'}")).containsExactly("two");
        assertThat(search("q", "{'message_id':'m-3'}")).containsExactly("three");
        assertThat(search("q", "{'text':'m-'}")).containsExactly("three");
        assertThat(search("q", "{'text':'77'}")).containsExactly("two");
        assertThat(search("q", "{'text':'eu'}")).containsExactly("grüße");
        for (String filter : List.of("{'text':'hidden'}", "{'header':'BCC'}", "{'body':'TWO'}", "{'body':'eu'}")) {
            assertThat(search("q", filter)).as(filter).isEmpty();
        }
        assertThat(browse("q", "'count':9").toString()).doesNotContain("hidden");
    }

    @Test
    void deadLettersAreExplainedGroupedAndSentBackByGroup() throws Exception {
        declare("to", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "q"));
        declare("brief", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "q", "x-message-ttl", 0));
        publish("q", 1);
        publish("brief", 200);
        publish("to", 2);
        channel.basicGet("to", false);
        channel.basicNack(channel.basicGet("to", false).getEnvelope().getDeliveryTag(), true, false);
        await().until(() -> channel.messageCount("q") == 203);

        MessagePage all = browse("q", "'count':0");
        assertThat(all.messages()).isEmpty();
        assertThat(all.groups())
                .containsExactly(
                        new Group("expired", "brief", 200), new Group("rejected", "to", 2), new Group(null, null, 1));
        assertThat(browse("q", "'count':1,'filter':{'routing_key':'to'}")
                        .messages()
                        .get(0)
                        .deadLetter()
                        .summary())
                .startsWith("rejected in to ");

        String requeue = "{'action':'requeue','filter':{'reason':'rejected','source_queue':'to'},'dry_run':";
        MoveView dryRun = move(requeue + "true}");
        MoveView real = move(requeue + "false}");
        for (MoveView move : List.of(dryRun, real)) {
            assertThat(move.destinations()).isEqualTo(Map.of("to", 2L));
            assertThat(List.of(move.moved(), move.scanned(), move.total())).containsExactly(2L, 203L, 203L);
        }
        assertThat(drain("to")).containsExactly("0", "1");
        await().untilAsserted(() ->
                assertThat(node.get("/timeline?name=q").body()).containsOnlyOnce("2 messages were sent back."));
        assertThat(drain("q")).hasSize(201).noneMatch(message -> message.contains("redelivered"));
    }

    @Test
    void aFilterMovesItsMessagesInOrderAndLeavesTheOthersUntouched() throws Exception {
        publish("q", 3_000);
        List<String> matching =
                numbers(0, 3_000).stream().filter(n -> n.contains("1")).toList();

        assertThat(move("{'action':'move','destination':'to','filter':{'body':'1'},'count':1400}")
                        .moved())
                .isEqualTo(1_400);

        assertThat(drain("to")).isEqualTo(matching.subList(0, 1_400));
        List<String> rest = new ArrayList<>(numbers(0, 3_000));
        rest.removeAll(matching.subList(0, 1_400));
        assertThat(drain("q")).isEqualTo(rest);
    }

    @Test
    void aDeletionByIdWorksDuringAnAlarmAndReportsWhatWasGone() throws Exception {
        declare("q", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "to"));
        publish("q", 4);
        List<String> ids = browse("q", "'count':3").messages().stream()
                .map(BrowsedMessage::id)
                .toList();
        channel.basicGet("q", true);

        node.connections().block("low on disk");
        MoveView move;
        try {
            move = move("{'action':'delete','ids':['%s','%s','%s']}".formatted(ids.get(2), ids.get(0), ids.get(2)));
        } finally {
            node.connections().unblock();
        }

        assertThat(List.of(move.moved(), move.scanned(), move.total())).containsExactly(1L, 2L, 2L);
        assertThat(move.reason()).startsWith("1 of the selected messages had left the queue");
        assertThat(drain("q")).containsExactly("1", "3");
        assertThat(drain("to")).isEmpty();
    }

    @Test
    void anIdNeverSelectsAMessageOfAnotherQueue() throws Exception {
        publish("q", 1);
        String id = browse("q", "'count':1").messages().get(0).id();
        declare("q", ON_DISK);
        publish("q", 1);

        expect(400, "belongs to another queue", start("{'action':'delete','ids':['" + id + "']}"));
        assertThat(drain("q")).containsExactly("0");
    }

    @Test
    void aRateSlowsAMoveWhichCanBeCancelled() throws Exception {
        publish("q", 1_000);
        long startNanos = System.nanoTime();
        expect(201, start("{'action':'move','destination':'to','rate':2}"));
        await().until(() -> newestMove().moved() >= 2);
        expect(204, send("DELETE", "/queues/%2F/q/moves", ""));

        MoveView move = await().until(MessageBrowserTest::newestMove, MoveView::hasEnded);
        assertThat(move.moved())
                .isLessThanOrEqualTo(2 + 2 * TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos));
        assertThat(drain("q")).isEqualTo(numbers((int) move.moved(), 1_000));
    }

    @Test
    void aDryRunPredictsAFullDestination() throws Exception {
        declare("to", Map.of("x-max-length", 300));
        publish("q", 600);
        for (boolean isDryRun : List.of(true, false)) {
            MoveView move = move("{'action':'move','destination':'to','dry_run':" + isDryRun + "}");
            assertThat(move.moved() + " " + move.reason()).isEqualTo("300 queue 'to' is full");
        }
    }

    @Test
    void largeMessagesAreSearchedWholeShownInPartAndDownloadedExactly() throws Exception {
        byte[] large = new byte[9_000_001];
        new Random(1).nextBytes(large);
        System.arraycopy(bytes("needle"), 0, large, large.length - 6, 6);
        for (int i = 0; i < 5; i++) {
            channel.basicPublish("", "q", MessageProperties.PERSISTENT_BASIC, large);
        }
        channel.waitForConfirmsOrDie();

        MessagePage page = browse("q", "'count':5,'truncate':1048576,'filter':{'body':'needle'}");
        assertThat(page.messages())
                .hasSizeBetween(1, 3)
                .allMatch(message -> message.content().isCut());
        assertThat(page.next()).isNotNull();

        ByteArrayOutputStream body = new ByteArrayOutputStream();
        while (body.size() < large.length) {
            String path = "/queues/%2F/q/messages/" + page.next() + "/body?offset=" + body.size();
            body.write(Base64.getDecoder()
                    .decode(JSON.readValue(node.get(path).body(), BodyPart.class)
                            .data()));
        }
        assertThat(Arrays.equals(body.toByteArray(), large)).isTrue();
        assertThat(move("{'action':'delete','filter':{'body':'needle'}}").moved())
                .isEqualTo(5);
        MessagePool pool = node.broker().memory();
        await().until(() -> pool.bytes(MessagePool.Use.REQUESTS) + pool.bytes(MessagePool.Use.JOBS) == 0);
    }

    @Test
    void withoutMemoryAPageIsRefusedAndAMoveWaits() throws Exception {
        publish("q", 300);
        MessagePool pool = node.broker().memory();
        try (MessagePool.Share requests = pool.share(MessagePool.Use.REQUESTS);
                MessagePool.Share otherRequests = pool.share(MessagePool.Use.REQUESTS);
                MessagePool.Share jobs = pool.share(MessagePool.Use.JOBS);
                MessagePool.Share otherJobs = pool.share(MessagePool.Use.JOBS)) {
            for (MessagePool.Share share : List.of(requests, otherRequests)) {
                share.forceAcquire(pool.limit(MessagePool.Use.REQUESTS));
            }
            for (MessagePool.Share share : List.of(jobs, otherJobs)) {
                share.forceAcquire(pool.limit(MessagePool.Use.JOBS));
            }
            expect(503, "not enough memory", send("POST", "/queues/%2F/q/browse", "{'count':1}"));
            expect(201, start("{'action':'delete','filter':{'body':'299'}}"));
            await().untilAsserted(() -> assertThat(newestMove().reason()).contains("hold all memory"));
        }
        assertThat(await().until(MessageBrowserTest::newestMove, MoveView::hasEnded)
                        .moved())
                .isOne();
    }

    @Test
    void theTimelineHasDeletionsButNeitherSearchTermsNorDryRuns() throws Exception {
        declare("audited", Map.of());
        String path = "/queues/%2F/audited/extended-moves";
        search("audited", "{'body':'sesame'}");
        expect(201, send("POST", path, "{'action':'requeue','dry_run':true}"));
        for (String filter : List.of("'sesame'", "{'sesame':'x'}", "{'body':['sesame']}", "{'reason':'sesame'}")) {
            expect(400, send("POST", path, "{'action':'delete','filter':" + filter + "}"));
        }
        expect(400, send("POST", path, "{'action':'delete','ids':['sesame']}"));
        await().until(() -> send("POST", path, "{'action':'delete','filter':{'body':'sesame'}}")
                        .status()
                == 201);

        assertThat(node.get("/timeline?last=1000").body())
                .contains("Deleted messages from queue audited")
                .doesNotContain("sesame", "dead letters of queue audited");
    }

    @Test
    void badInputIsRefusedWithItsCause() throws Exception {
        expect(400, "needs ids, a filter or a count", start("{'action':'delete'}"));
        expect(400, "no condition", start("{'action':'delete','filter':{}}"));
        expect(400, "1 to 1000", start("{'action':'requeue','ids':[]}"));
        expect(400, "invalid message id", start("{'action':'requeue','ids':[null]}"));
        expect(400, "unknown field", start("{'action':'delete','count':1,'fliter':{}}"));
        expect(400, "rate must be 1 or more", start("{'action':'requeue','rate':0}"));
        expect(400, "no destination", start("{'action':'delete','count':1,'destination':'to'}"));
        expect(400, "from 0 to 1000", send("POST", "/queues/%2F/q/browse", "{'count':1001}"));
        expect(400, "offset must be", send("POST", "/queues/%2F/q/browse", "{'offset':-1}"));
        expect(400, "invalid message id", send("POST", "/queues/%2F/q/browse", "{'after':'1-9999999999999999999-1'}"));
        expect(404, "queue 'typo' in vhost '/' not found", send("POST", "/queues/%2F/typo/browse", "{}"));
        channel.queueDeclare("private", false, true, false, Map.of());
        expect(400, "exclusive", send("POST", "/queues/%2F/private/browse", "{}"));
        expect(
                400,
                "exclusive",
                send("POST", "/queues/%2F/private/extended-moves", "{'action':'requeue','dry_run':true}"));
    }

    private void declare(String queue, Map<String, Object> arguments) throws IOException {
        channel.queueDelete(queue);
        channel.queueDeclare(queue, true, false, false, arguments);
        channel.messageCount(queue); // waits for its leader
    }

    private void publish(String queue, int count) throws Exception {
        for (String number : numbers(0, count)) {
            channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, bytes(number));
        }
        channel.waitForConfirmsOrDie();
    }

    /** Takes all ready messages, and returns their bodies with a note of any flag or count. */
    private List<String> drain(String queue) throws IOException {
        List<String> bodies = new ArrayList<>();
        for (GetResponse next = channel.basicGet(queue, true); next != null; next = channel.basicGet(queue, true)) {
            Map<String, Object> headers = next.getProps().getHeaders();
            bodies.add(new String(next.getBody(), UTF_8)
                    + (next.getEnvelope().isRedeliver() ? " redelivered" : "")
                    + (headers != null && headers.containsKey("x-delivery-count") ? " counted" : ""));
        }
        return bodies;
    }

    private static List<String> numbers(int from, int until) {
        return IntStream.range(from, until).mapToObj(String::valueOf).toList();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static AMQP.BasicProperties headers(Map<String, Object> headers) {
        return new AMQP.BasicProperties.Builder().headers(headers).build();
    }

    /** Returns one page. It always covers 256 small messages, and more only if time allows. */
    private static MessagePage browse(String queue, String fields) {
        ControlFixture.Reply reply = send("POST", "/queues/%2F/" + queue + "/browse", "{'truncate':99," + fields + "}");
        expect(200, reply);
        return JSON.readValue(reply.body(), MessagePage.class);
    }

    /** Returns the bodies of all matches, in pages of 250. */
    private static List<String> search(String queue, String filter) {
        MessagePage page = browse(queue, "'count':250,'filter':" + filter);
        List<String> bodies = new ArrayList<>(payloads(page));
        while (page.next() != null) {
            page = browse(queue, "'count':250,'filter':" + filter + ",'after':'" + page.next() + "'");
            bodies.addAll(payloads(page));
        }
        return bodies;
    }

    private static List<String> payloads(MessagePage page) {
        return page.messages().stream()
                .map(message -> message.content().payload())
                .toList();
    }

    private static MoveView move(String request) {
        ControlFixture.Reply reply = start(request);
        expect(201, reply);
        String id = JSON.readValue(reply.body(), MoveView.class).id();
        return await().until(
                        () -> moves().stream()
                                .filter(move -> move.id().equals(id))
                                .findAny()
                                .orElseThrow(),
                        MoveView::hasEnded);
    }

    private static MoveView newestMove() {
        return moves().get(0);
    }

    private static List<MoveView> moves() {
        return List.of(JSON.readValue(node.get("/queues/%2F/q/moves").body(), MoveView[].class));
    }

    private static ControlFixture.Reply start(String request) {
        return send("POST", "/queues/%2F/q/extended-moves", request);
    }

    private static ControlFixture.Reply send(String method, String path, String body) {
        return node.ask(method, path, body.replace('\'', '"'));
    }
}
