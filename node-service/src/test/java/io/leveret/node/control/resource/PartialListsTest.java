package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.model.QueueName;
import io.leveret.model.control.BindingPage;
import io.leveret.model.control.QueueGroup;
import io.leveret.model.control.QueueValues;
import io.leveret.model.control.Topology;
import io.leveret.model.view.BindingView;
import io.leveret.model.view.QueueView;
import io.leveret.node.server.ControlFixture;
import io.leveret.testing.ErrorLines;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** The answers that stay small however many queues there are. */
class PartialListsTest {
    private static final int BOUND = 105;
    private static final JsonMapper JSON = JsonMapper.builder().build();

    @TempDir
    static Path directory;

    private static ControlFixture node;

    @BeforeAll
    static void start() throws Exception {
        node = new ControlFixture(directory);
        expect(
                201,
                node.ask(
                        "PUT",
                        "/policies/%2F/p",
                        "{\"pattern\":\"^work\",\"definition\":{\"dead-letter-exchange\":\"retry\"}}"));
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort);
        try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            for (int i = 0; i < BOUND; i++) {
                channel.queueDeclare("q" + i, false, false, false, null);
                channel.queueBind("q" + i, "amq.direct", "key" + i);
            }
            channel.exchangeDeclare("shop", "topic", false, false, Map.of("alternate-exchange", "nowhere"));
            channel.exchangeDeclare("retry", "fanout");
            channel.queueDeclare("work", false, false, false, null);
            channel.queueDeclare(
                    "wait",
                    false,
                    false,
                    false,
                    Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "work"));
            channel.queueDeclare("durable", true, false, false, null);
            channel.queueDeclare("broken", true, false, false, null);
            channel.queueBind("work", "shop", "a.#");
            channel.queueBind("work", "shop", "b.#");
            channel.queueBind("wait", "retry", "");
            channel.confirmSelect();
            for (String queue : List.of("q7", "q7", "q8")) {
                channel.basicPublish("", queue, null, new byte[5]);
            }
            channel.waitForConfirmsOrDie();
        }
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    private static <T> T get(String path, Class<T> type) {
        ControlFixture.Reply reply = node.get(path);
        expect(200, reply);
        return JSON.readValue(reply.body(), type);
    }

    private static List<String> groups() {
        return Arrays.stream(get("/queue-list/groups", QueueGroup[].class))
                .map(group -> group.example().name() + " " + group.size() + " "
                        + group.example().state())
                .toList();
    }

    private static List<String> edges(Topology topology) {
        return topology.edges().stream()
                .map(edge -> topology.vertices().get(edge.from()).name() + " > "
                        + topology.vertices().get(edge.to()).name() + " " + edge.reason() + edge.keys())
                .toList();
    }

    @Test
    void queuesShareAGroupUntilTheyDiffer() {
        ErrorLines.expect("is out of service on this node");
        await().untilAsserted(() -> assertThat(groups())
                .containsExactly("broken 2 running", "q0 105 running", "wait 1 running", "work 1 running"));
        node.breakQueue(QueueName.of("/", "broken"));
        await().untilAsserted(() -> assertThat(groups()).contains("broken 1 down", "durable 1 running"));
    }

    @Test
    void onlyTheQueuesOfAPageAreRead() {
        String names = "{\"names\":{\"/\":[\"q7\",\"deleted\"]}}";
        assertThat(JSON.readValue(node.ask("POST", "/queue-list/rows", names).body(), QueueView[].class))
                .extracting(queue -> queue.figures().ready())
                .containsExactly(2L);
        assertThat(node.ask("POST", "/node/queue-list/rows", names).body())
                .contains("q7")
                .doesNotContain("q8");
        expect(400, node.ask("POST", "/queue-list/rows", "{}"));
    }

    @Test
    void valuesAndSumsLeaveOutWhatIsNotNeeded() {
        assertThat(get("/queue-list/values/bytes", QueueValues.class).values())
                .isEqualTo(Map.of("/", Map.of("q7", 10.0, "q8", 5.0)));
        assertThat(node.get("/node/report?parts=queues,by_vhost").body())
                .contains("\"messages_ready\":3")
                .doesNotContain("q7");
        expect(200, "\"messages_ready\":3", node.get("/vhosts?recent=true"));
    }

    @Test
    void bindingsComeInPages() {
        BindingPage last = get("/exchanges/%2F/amq.direct/bindings/source/page?page=9", BindingPage.class);
        assertThat(List.of(last.page(), last.total(), last.bindings().size())).containsExactly(2, BOUND, 5);
        assertThat(get("/exchanges/%2F/amq.direct/bindings/source/page?text=key77", BindingPage.class)
                        .bindings())
                .extracting(BindingView::destination)
                .containsExactly("q77");
        assertThat(get("/exchanges/%2F/amq.default/bindings/source/page?text=w", BindingPage.class)
                        .matching())
                .isEqualTo(2);
    }

    @Test
    void theTopologyAroundAQueueFollowsItsDeadLettersInACircle() {
        assertThat(edges(get("/topology/%2F?queue=work", Topology.class)))
                .containsExactlyInAnyOrder(
                        "shop > work BINDING[a.#, b.#]",
                        "work > retry DEAD_LETTER[]",
                        "retry > wait BINDING[]",
                        "wait > work DEAD_LETTER[work]");
        assertThat(get("/topology/%2F?queue=nosuch", Topology.class).vertices()).isEmpty();
        assertThat(edges(get("/topology/%2F?name=77", Topology.class)))
                .containsExactly("amq.direct > q77 BINDING[key77]");
    }

    @Test
    void theTopologyCountsWhatItLeavesOutAndShowsWhatIsMissing() {
        Topology all = get("/topology/%2F", Topology.class);
        assertThat(all.vertices())
                .contains(
                        new Topology.Vertex("amq.direct", false, "direct", true, 0, BOUND - 6),
                        new Topology.Vertex("nowhere", false, null, false, 0, 0));
        assertThat(edges(all)).contains("shop > nowhere ALTERNATE[]", " > durable BINDING[durable]");
    }
}
