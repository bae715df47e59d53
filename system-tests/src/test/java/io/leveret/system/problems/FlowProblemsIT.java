package io.leveret.system.problems;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemKind;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ConsoleSession;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Provokes each problem of a flow of messages, sees it in every view, follows its next step, and sees it end. */
class FlowProblemsIT {
    private static final String TTL = "x-message-ttl";
    private static final String DLX = "x-dead-letter-exchange";

    private static final ScheduledExecutorService clients = Executors.newSingleThreadScheduledExecutor();
    private static Cluster cluster;
    private static ProblemProbe probe;
    private static Connection connection;
    private static Channel channel;

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.start("flow-problems", 3);
        cluster.policy(
                "quick",
                "^(?!large|unmirrored)",
                "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\",\"diagnosis-period\":3000}");
        probe = new ProblemProbe(cluster, 3);
        connection = cluster.connect(2);
        channel = connection.createChannel();
        channel.confirmSelect();
    }

    @AfterAll
    static void stop() throws Exception {
        clients.shutdownNow();
        if (connection != null) {
            connection.abort();
        }
        if (probe != null) {
            probe.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void backlogsEndWithTheirCause() throws Exception {
        fill("invoices", 14, Map.of());
        fill("-it's paused", 5, Map.of());
        await().until(() -> cluster.ctl(1, "pause_queue", "--", "-it's paused").code() == 0);
        fill("blocked", 3, Map.of(TTL, 0, DLX, "exit", "x-dead-letter-strategy", "at-least-once"));
        fill("letters", 47, Map.of());
        Connection stuck = cluster.connect(3);
        stuck.createChannel().basicConsume("letters", false, (tag, delivery) -> {}, tag -> {});
        fill("poisoned", 1, Map.of());
        Future<?> looping = every(100, own -> take(own, "poisoned", tag -> own.basicReject(tag, true)));
        fill("orders", 0, Map.of());
        Future<?> flooding = every(50, own -> {
            publish(own, "", "orders", 5);
            take(own, "orders", tag -> own.basicAck(tag, false));
        });

        assertThat(see(ProblemKind.NO_CONSUMER, "invoices").evidence()).startsWith("It has 14 messages; no consumer");
        consume("invoices");

        AffectedObject letters = see(ProblemKind.STUCK_CONSUMER, "letters");
        consume("letters");
        probe.follow(letters.nextStep());
        await().until(() -> !stuck.isOpen());

        AffectedObject paused = see(ProblemKind.QUEUE_PAUSED, "-it's paused");
        consume("-it's paused");
        probe.follow(paused.nextStep());

        assertThat(see(ProblemKind.DEAD_LETTERS_BLOCKED, "blocked").evidence()).contains("exchange 'exit'");
        channel.exchangeDeclare("exit", "fanout");
        channel.queueBind("invoices", "exit", "");

        see(ProblemKind.REDELIVERY_LOOP, "poisoned");
        looping.cancel(false);
        consume("poisoned");

        assertThat(see(ProblemKind.GROWING, "orders").severity()).isEqualTo("warning");
        consume("orders");

        awaitGone(
                ProblemKind.NO_CONSUMER,
                ProblemKind.STUCK_CONSUMER,
                ProblemKind.QUEUE_PAUSED,
                ProblemKind.DEAD_LETTERS_BLOCKED,
                ProblemKind.REDELIVERY_LOOP,
                ProblemKind.GROWING);
        flooding.cancel(false);
    }

    @Test
    void ongoingDiscardsEndWithTheirCause() throws Exception {
        Future<?> misrouting = every(500, own -> publish(own, "amq.direct", "misspelt", 1));
        fill("full", 1, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        publish(channel, "", "full", 2);
        assertThat(channel.waitForConfirms(60_000)).isFalse();
        fill("stale", 0, Map.of(TTL, 0));
        Future<?> expiring = every(200, own -> publish(own, "", "stale", 1));

        assertThat(see(ProblemKind.QUEUE_FULL, "full").evidence())
                .startsWith("Refused 2 messages")
                .contains("x-max-length = 1");
        consume("full");

        AffectedObject stale = see(ProblemKind.DISCARDING, "stale");
        assertThat(stale.evidence()).contains("expired (argument x-message-ttl = 0)");
        assertThat(probe.list().flatten().flatMap(problem -> problem.objects().stream()))
                .filteredOn(object -> object.name().equals("stale") && object.reason() != null)
                .filteredOn(object -> object.reason().equals("expired"))
                .hasSize(1);
        consume("stale");
        awaitGone(ProblemKind.DISCARDING);
        probe.follow(see(ProblemKind.RECENT_DISCARDS, "stale").nextStep());
        probe.awaitGone(ProblemKind.RECENT_DISCARDS, "stale");

        assertThat(probe.follow(see(ProblemKind.UNROUTABLE, "amq.direct").nextStep()))
                .contains("misspelt");
        channel.queueBind("full", "amq.direct", "misspelt");
        awaitGone(ProblemKind.QUEUE_FULL, ProblemKind.UNROUTABLE);
        misrouting.cancel(false);
        expiring.cancel(false);
    }

    @Test
    void pastLossesEndWhenTheyAreAcknowledged() throws Exception {
        fill("orphaned", 4, Map.of(TTL, 0, DLX, "absent"));
        fill("large", 10_000, Map.of());
        cluster.ctlOrFail(1, "set_silence", "large", "discarding:maxlen");
        cluster.policy("unused", "^large$", "{\"expires\":1000}");

        AffectedObject large = see(ProblemKind.LARGE_DISCARD, "large");
        assertThat(large.type()).isEqualTo("deleted_queue");
        assertThat(large.severity()).isEqualTo("critical");
        assertThat(large.evidence()).contains("10,000 messages", "expires = 1000 in policy 'unused'");
        probe.follow(large.nextStep());

        AffectedObject orphaned = see(ProblemKind.MESSAGES_LOST, "orphaned");
        assertThat(orphaned.evidence()).contains("4 messages", "x-dead-letter-exchange = absent");
        probe.follow(orphaned.nextStep());
        awaitGone(ProblemKind.LARGE_DISCARD, ProblemKind.MESSAGES_LOST);
    }

    @Test
    void aQueueThatIsLostWithItsNodeIsCritical() throws Exception {
        try (Connection owner = cluster.connect(3)) {
            Channel declarer = owner.createChannel();
            declarer.queueDeclare("unmirrored", false, false, false, Map.of());
            publish(declarer, "", "unmirrored", 5);
            await().until(() -> declarer.messageCount("unmirrored") == 5);
        }
        cluster.ctlOrFail(3, "stop_app");
        cluster.ctlOrFail(3, "start_app");
        cluster.awaitUsable(3);

        AffectedObject lost = see(ProblemKind.MESSAGES_LOST, "unmirrored");
        assertThat(lost.severity()).isEqualTo("critical");
        probe.follow(lost.nextStep());
        awaitGone(ProblemKind.MESSAGES_LOST);
    }

    @Test
    void neitherDuplicatesNorASilenceHideAnotherReason() throws Exception {
        fill("prices", 0, Map.of("x-message-deduplication", true, "x-deduplication-header", "message_id", TTL, 0));
        for (int i = 0; i < 3; i++) {
            channel.basicPublish(
                    "",
                    "prices",
                    new AMQP.BasicProperties.Builder().messageId("resent").build(),
                    new byte[1]);
        }
        Future<?> expiring = every(200, own -> publish(own, "", "prices", 1));
        assertThat(see(ProblemKind.DISCARDING, "prices").evidence()).doesNotContain("duplicate");
        await().until(() -> !probe.query("ALERTS{problem='discarding',reason='expired',instance!=''}")
                .isEmpty());

        ConsoleSession browser = new ConsoleSession(cluster.adminUrl());
        Matcher link = Pattern.compile("href=\"(/silences\\?[^\"]*)\"")
                .matcher(browser.get("/queues/%2F/prices").html());
        assertThat(link.find()).isTrue();
        ConsoleSession.Page form = browser.get(ConsoleSession.Page.unescape(link.group(1)));
        assertThat(form.html()).contains("“Discarding: expired” is expected", "Why is this expected?");
        assertThat(browser.post("/silences", form.hiddenFields("/silences", "Silence it"))
                        .html())
                .contains("“Discarding: expired” is silenced for prices");
        awaitGone(ProblemKind.DISCARDING);
        ConsoleSession.Page withoutReason = browser.get("/silences?in=%2F&name=prices&kind=discarding");
        assertThat(withoutReason.html()).contains("<option value=\"discarding:rejected\">");
        assertThat(withoutReason.hiddenFields("/silences", "Silence it")).doesNotContainKey("kind");

        Channel rejecting = connection.createChannel();
        rejecting.basicConsume(
                "prices",
                false,
                (tag, delivery) -> rejecting.basicReject(delivery.getEnvelope().getDeliveryTag(), false),
                tag -> {});
        AffectedObject rejected = see(ProblemKind.DISCARDING, "prices");
        assertThat(rejected.reason()).isEqualTo("rejected");
        assertThat(rejected.evidence()).doesNotContain("expired");
        await().until(() ->
                !probe.query("ALERTS{problem='discarding',reason='rejected'}").isEmpty());

        cluster.ctlOrFail(1, "set_silence", "prices", "discarding");
        awaitGone(ProblemKind.DISCARDING);
        await().until(() ->
                probe.query("ALERTS{problem='discarding',reason='rejected'}").isEmpty());
        assertThat(cluster.ctlOrFail(3, "list_silences", "name", "kind", "reason"))
                .contains("prices\tdiscarding\tall", "prices\tdiscarding:expired\texpired");
        assertThat(browser.get("/queues/%2F/prices").html()).contains("Discarding: all reasons");
        expiring.cancel(false);
    }

    private static AffectedObject see(ProblemKind kind, String name) {
        Problem problem = probe.awaitProblem(kind, name);
        AffectedObject found = problem.objects().stream()
                .filter(object -> object.name().equals(name))
                .findFirst()
                .orElseThrow();
        assertThat(found.since()).isNotNull();
        return found;
    }

    private static void awaitGone(ProblemKind... kinds) {
        for (ProblemKind kind : kinds) {
            probe.awaitGone(kind);
        }
    }

    private static void fill(String queue, int count, Map<String, Object> arguments) throws Exception {
        channel.queueDeclare(queue, true, false, false, arguments);
        publish(channel, "", queue, count);
        channel.waitForConfirmsOrDie(120_000);
    }

    private static void publish(Channel publisher, String exchange, String key, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            publisher.basicPublish(exchange, key, null, new byte[1]);
        }
    }

    private static void consume(String queue) throws IOException {
        connection.createChannel().basicConsume(queue, true, (tag, delivery) -> {}, tag -> {});
    }

    private static void take(Channel taker, String queue, Step<Long> settlement) throws IOException {
        GetResponse message = taker.basicGet(queue, false);
        if (message != null) {
            settlement.run(message.getEnvelope().getDeliveryTag());
        }
    }

    private interface Step<T> {
        void run(T argument) throws IOException;
    }

    /** Repeats a step on a channel of its own. */
    private static Future<?> every(long millis, Step<Channel> step) throws IOException {
        Channel own = connection.createChannel();
        Runnable task = () -> {
            try {
                step.run(own);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        return clients.scheduleWithFixedDelay(task, 0, millis, TimeUnit.MILLISECONDS);
    }
}
