package io.leveret.node.control.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.model.view.MoveView;
import io.leveret.node.broker.message.Message;
import io.leveret.node.server.WholeNodesTest;
import io.leveret.node.setaside.SetAsideStore;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** The requests of long jobs, while their objects are deleted. */
class VanishingObjectsTest extends WholeNodesTest {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final int ROUNDS = 15;
    private static final String MOVE = "{\"action\":\"move\",\"destination\":\"to\"}";

    private Node node;
    private Connection connection;
    private Channel channel;

    @BeforeEach
    void startNode() throws Exception {
        node = new Node("a", Map.of());
        node.process.startBroker();
        connection = node.connect();
        channel = connection.createChannel();
        channel.confirmSelect();
        fill("to", 0);
    }

    @AfterEach
    void disconnect() {
        connection.abort(1_000); // an alarm may block it
    }

    private static void expect(int status, HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    }

    private void fill(String queue, int messages) throws Exception {
        channel.queueDeclare(queue, true, false, false, null);
        for (int i = 0; i < messages; i++) {
            channel.basicPublish("", queue, null, new byte[10]);
        }
        channel.waitForConfirmsOrDie();
    }

    /** Repeats a request from several threads as leveretctl would, and deletes an object meanwhile. */
    private void expectAfterDeleting(int status, String deleted, String path, String body) throws Exception {
        List<Future<HttpResponse<String>>> ends = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            ends.add(threads.submit(() -> untilRefused(path, body)));
        }
        node.ask("POST", path, body);
        expect(204, node.ask("DELETE", deleted, ""));
        for (Future<HttpResponse<String>> each : ends) {
            expect(status, each.get());
        }
    }

    private HttpResponse<String> untilRefused(String path, String body) throws Exception {
        HttpResponse<String> response = node.ask("POST", path, body);
        while (Set.of(200, 503, 504).contains(response.statusCode())) {
            response = node.ask("POST", path, body);
        }
        return response;
    }

    @Test
    void aQueueThatIsDeletedWhileItIsReadIsGone() throws Exception {
        for (int i = 0; i < ROUNDS; i++) {
            fill("read", 300);
            expectAfterDeleting(410, "/queues/%2F/read", "/backup/%2F/read/read", "");
        }
    }

    @Test
    void aNewQueueOfTheSameNameDoesNotContinueThePages() throws Exception {
        fill("again", 300);
        String cursor = JSON.readTree(
                        node.ask("POST", "/backup/%2F/again/read", "").body())
                .path("next")
                .toString();
        channel.queueDelete("again");
        fill("again", 300);
        expect(410, node.ask("POST", "/backup/%2F/again/read", cursor));
    }

    @Test
    void aQueueWhoseVhostIsDeletedWhileItIsFilledIsGone() throws Exception {
        String page = """
                {"restore":1,"first":1,"messages":[{"exchange":"","key":"q","properties":"AAA=","body":["YQ=="]}]}""";
        for (int i = 0; i < ROUNDS; i++) {
            expect(201, node.ask("PUT", "/vhosts/v", "{}"));
            expect(201, node.ask("PUT", "/queues/v/q", "{}"));
            expectAfterDeleting(410, "/vhosts/v", "/backup/v/q/restore", page);
        }
    }

    private MoveView ended(String queue) {
        return await().until(
                        () -> JSON.readValue(
                                        node.ask("GET", "/node/moves/%2F/" + queue, "")
                                                .body(),
                                        MoveView[].class)[0],
                        MoveView::hasEnded);
    }

    @Test
    void aMoveEndsWithItsSource() throws Exception {
        for (int i = 0; i < 5; i++) {
            fill("busy" + i, 3_000);
            expect(201, node.ask("POST", "/queues/%2F/busy" + i + "/moves", MOVE));
            channel.queueDelete("busy" + i);
            MoveView move = ended("busy" + i);
            assertThat(move.state()).as(move.reason()).isEqualTo(MoveView.DONE);
        }
    }

    @Test
    void aWaitingMoveTakesNothingFromANewQueueOfTheSameName() throws Exception {
        fill("waiting", 2);
        AtomicBoolean isBlocked = new AtomicBoolean();
        connection.addBlockedListener(reason -> isBlocked.set(true), () -> {});
        expect(204, node.ask("PUT", "/node/disk-limit", "{'bytes':" + Long.MAX_VALUE / 2 + "}"));
        await().until(() -> {
            channel.basicPublish("", "nowhere", null, new byte[0]);
            return isBlocked.get();
        });
        expect(201, node.ask("POST", "/queues/%2F/waiting/moves", MOVE));
        expect(204, node.ask("DELETE", "/queues/%2F/waiting", ""));
        expect(201, node.ask("PUT", "/queues/%2F/waiting", "{}"));
        MoveView move = ended("waiting");
        assertThat(move.state()).isEqualTo(MoveView.DONE);
        assertThat(move.reason()).isEqualTo("the queue was deleted with its remaining messages");
    }

    @Test
    void messagesThatAreDiscardedDuringTheirRestoreAreNotFound() throws Exception {
        SetAsideStore.StoredMessage storedMessage =
                new SetAsideStore.StoredMessage(new Message("", "q", new byte[2], new byte[1], true), Long.MAX_VALUE);
        for (int i = 0; i < ROUNDS; i++) {
            String id = "a" + i;
            node.process
                    .setAside()
                    .add(
                            id,
                            null,
                            "a test",
                            List.of(List.of(storedMessage), List.<SetAsideStore.StoredMessage>of())
                                    .iterator()::next);
            // The first page over and over, so the restore never finishes.
            String step = "{\"vhost\":\"/\",\"name\":\"to\",\"next\":{\"messages\":0,\"offset\":0}}";
            expectAfterDeleting(404, "/node/process/set-aside/" + id, "/node/set-aside/" + id + "/restore", step);
        }
    }
}
