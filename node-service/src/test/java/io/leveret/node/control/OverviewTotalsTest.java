package io.leveret.node.control;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.OverviewView;
import io.leveret.model.view.OverviewView.ObjectTotals;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Without the tag monitoring, the overview counts a user's own vhosts and connections, as in RabbitMQ. */
class OverviewTotalsTest {
    private static final String DEFINITIONS = """
            {'vhosts': [{'name': 'own'}, {'name': 'empty'}, {'name': 'foreign'}],
             'users': [{'name': 'tenant', 'password': 'p', 'tags': 'management'},
                       {'name': 'other', 'password': 'p', 'tags': 'policymaker'},
                       {'name': 'nobody', 'password': 'p', 'tags': 'management'},
                       {'name': 'watcher', 'password': 'p', 'tags': 'monitoring'},
                       {'name': 'boss', 'password': 'p', 'tags': 'administrator'}],
             'permissions': [{'user': 'tenant', 'vhost': 'own', 'configure': '.*', 'write': '.*', 'read': '.*'},
                             {'user': 'other', 'vhost': 'empty', 'configure': '', 'write': '', 'read': ''},
                             {'user': 'other', 'vhost': 'foreign', 'configure': '.*', 'write': '.*', 'read': '.*'}]}
            """.replace('\'', '"');

    @Test
    void totalsRatesAndSamplesAreThoseOfTheUsersVhosts(@TempDir Path directory) throws Exception {
        try (ControlFixture node = new ControlFixture(directory)) {
            expect(204, node.ask("POST", "/definitions", DEFINITIONS));
            try (Connection own = connect(node, "tenant", "own");
                    Connection foreign = connect(node, "other", "foreign")) {
                publish(own, 2);
                publish(foreign, 7);
                int exchanges = overview(node, "tenant", "").objectTotals().exchanges();

                for (String query : List.of("", "?recent=true", "?lengths_age=60&lengths_incr=5")) {
                    assertThat(overview(node, "tenant", query).objectTotals())
                            .isEqualTo(new ObjectTotals(1, 1, exchanges, 2, 1));
                    assertThat(overview(node, "other", query).objectTotals())
                            .isEqualTo(new ObjectTotals(1, 1, 2 * exchanges, 2, 1));
                    assertThat(overview(node, "nobody", query).objectTotals())
                            .isEqualTo(new ObjectTotals(0, 0, 0, 0, 0));
                }
                Map.of("tenant", 2L, "other", 7L, "watcher", 9L, "boss", 9L).forEach((user, messages) -> {
                    OverviewView seen = overview(node, user, "?lengths_age=60&lengths_incr=5");
                    assertThat(seen.queueTotals().messages()).as(user).isEqualTo(messages);
                    assertThat(seen.queueTotals().readyRate().samples().values())
                            .hasSize(13)
                            .allMatch(sample -> sample <= messages);
                    assertThat(List.of(MessageStats.Counter.PUBLISH, MessageStats.Counter.CONFIRM))
                            .extracting(counter ->
                                    seen.messageStats().counts().get(counter).total())
                            .containsOnly(messages);
                });
                assertThat(overview(node, "tenant", "?disable_stats=true")
                                .objectTotals()
                                .queues())
                        .isEqualTo(2);
            }
        }
    }

    private static OverviewView overview(ControlFixture node, String user, String query) {
        ControlFixture.Reply reply = node.ask("GET", "/overview" + query, "", user);
        expect(200, reply);
        return new JsonMapper().readValue(reply.body(), OverviewView.class);
    }

    private static Connection connect(ControlFixture node, String user, String vhost) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort);
        factory.setUsername(user);
        factory.setPassword("p");
        factory.setVirtualHost(vhost);
        return factory.newConnection();
    }

    private static void publish(Connection connection, int messages) throws Exception {
        Channel channel = connection.createChannel();
        channel.queueDeclare("filled", true, false, false, Map.of());
        channel.queueDeclare("consumed", true, false, false, Map.of());
        channel.basicConsume("consumed", true, (tag, message) -> {}, tag -> {});
        channel.confirmSelect();
        for (int i = 0; i < messages; i++) {
            channel.basicPublish("", "filled", null, new byte[1]);
        }
        channel.waitForConfirmsOrDie(30_000);
    }
}
