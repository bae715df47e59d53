package io.leveret.node.broker.move;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.control.MessageFilter;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.view.MoveView;
import io.leveret.node.broker.browse.QueueReader.Range;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.cluster.replication.LeaderReader;
import io.leveret.node.cluster.replication.LeaderTaker;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.runtime.WorkerPool;
import io.leveret.node.server.BrokerProbe;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ErrorLines} also fails these tests if the node logs an error. */
class MoveShutdownTest {
    private static final QueueName QUEUE = new QueueName(new VhostName("/"), "q");

    @TempDir
    Path directory;

    /** The backlog usually keeps the filter busy during the shutdown. */
    @Test
    void stoppingTheNodeDuringAFilteredMoveLogsNoError() throws Exception {
        try (ControlFixture node = new ControlFixture(directory)) {
            publish(node, 100_000);
            String request = "{\"action\":\"delete\",\"filter\":{\"search\":\"absent\"}}";
            ControlFixture.expect(201, node.ask("POST", "/queues/%2F/q/extended-moves", request));
        }
    }

    @Test
    void aClosedWorkerPoolFailsTheMoveAndKeepsTheMessages() throws Exception {
        try (ControlFixture node = new ControlFixture(directory)) {
            publish(node, 3);
            WorkerPool worker = new WorkerPool("move-filters", 1, 1);
            worker.close();

            MoveView move = deleteByBody(node, worker, 3);

            assertThat(move.state()).isEqualTo(MoveView.FAILED);
            assertThat(move.reason()).isEqualTo("the node is stopping");
            assertThat(move.moved()).isZero();
            QueueHandle queue = node.broker().queues().find(QUEUE);
            assertThat(queue.counts().toCompletableFuture().join().ready()).isEqualTo(3);
        }
    }

    private static void publish(ControlFixture node, int count) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort);
        try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare(QUEUE.value(), true, false, false, null);
            byte[] body = "x".repeat(100).getBytes(UTF_8);
            for (int i = 0; i < count; i++) {
                channel.basicPublish("", QUEUE.value(), null, body);
            }
            channel.waitForConfirmsOrDie();
        }
    }

    /** Runs a move whose filter matches every message on the given worker, and returns its final state. */
    private static MoveView deleteByBody(ControlFixture node, Executor worker, int count) throws Exception {
        BrokerProbe broker = node.broker();
        CompletableFuture<MoveView> result = new CompletableFuture<>();
        MessageMoveManager moves = new MessageMoveManager(
                broker.store().localNode(),
                broker.store(),
                new SystemClock(),
                broker.vhosts(),
                broker.memory(),
                worker,
                (queue, move) -> result.complete(move));
        LocalReplica replica = node.replica(QUEUE);
        long epoch = broker.store().cluster().placement(QUEUE).epoch();
        MoveSubject.Selection selection =
                new MoveSubject.Selection(new LeaderReader(replica, epoch), new LeaderTaker(replica, epoch), Range.ALL);
        MessageFilter filter = new MessageFilter(null, "x", null, null, null, null, null, null);
        moves.start(
                broker.vhosts().find(QUEUE.vhost()),
                MoveSubject.of(broker.queues().find(QUEUE), count, selection),
                new MoveRequest(MoveRequest.DELETE, null, null, null, filter, null, false),
                node.loop(),
                () -> null);
        return result.get(30, TimeUnit.SECONDS);
    }
}
