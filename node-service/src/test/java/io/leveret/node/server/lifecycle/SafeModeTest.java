package io.leveret.node.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.server.WholeNodesTest;
import java.net.ConnectException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SafeModeTest extends WholeNodesTest {
    @Test
    void definitionsCanBeRemovedWhileNothingIsEvaluated() throws Exception {
        Node a = new Node("a", Map.of());
        a.process.startBroker();
        a.fill("orders");
        a.fill("faulty");
        a.kill();

        a.environment.put("LEVERET_SAFE_MODE", "true");
        a.revived().process.startBroker();
        a.awaitStatus("a restart without LEVERET_SAFE_MODE");
        assertThatThrownBy(a::connect).isInstanceOf(ConnectException.class);
        // Either of these would empty the queue.
        expect(201, a, "PUT", "/policies/%2F/none", "{'pattern':'','definition':{'max-length':0}}");
        expect(
                201,
                a,
                "PUT",
                "/parameters/shovel/%2F/away",
                "{'value':{'src-uri':'amqp://','src-queue':'orders','dest-uri':'amqp://','dest-queue':'faulty'}}");
        for (String list : List.of("/policies", "/parameters", "/queues", "/definitions", "/nodes", "/overview")) {
            expect(200, a, "GET", list, "");
        }
        assertThat(a.ask("GET", "/node/listeners", "").body()).doesNotContain("amqp");
        assertThat(a.store().cluster().tasks()).isEmpty();
        assertThat(a.store().cluster().node(a.address.name()).boot())
                .isLessThan(a.store().boot());

        expect(204, a, "DELETE", "/policies/%2F/none", "");
        expect(204, a, "DELETE", "/parameters/shovel/%2F/away", "");
        expect(204, a, "DELETE", "/queues/%2F/faulty", "");
        a.process.stopBroker();

        a.environment.remove("LEVERET_SAFE_MODE");
        a.configureAgain();
        a.process.startBroker();
        a.expectAll("orders");
        expect(404, a, "GET", "/queues/%2F/faulty", "");
    }

    private static void expect(int status, Node node, String method, String path, String body) throws Exception {
        var answer = node.ask(method, path, body);
        assertThat(answer.statusCode()).as("%s: %s", path, answer.body()).isEqualTo(status);
    }
}
