package io.leveret.node.amqp.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsumerTimeoutTest {

    @Test
    @Timeout(120)
    void aDeliveryThatIsNeverSettledClosesItsChannelAndReturnsToTheQueue() throws Exception {
        try (MemoryBroker broker = new MemoryBroker(1, 0, 300)) {
            ConnectionFactory factory = new ConnectionFactory();
            factory.setPort(broker.port);
            factory.setHost("127.0.0.1");
            factory.setAutomaticRecoveryEnabled(false);
            try (Connection connection = factory.newConnection()) {
                Channel keeping = connection.createChannel();
                CompletableFuture<ShutdownSignalException> closed = new CompletableFuture<>();
                keeping.addShutdownListener(closed::complete);
                keeping.queueDeclare("q", false, false, false, Map.of());
                keeping.basicPublish("", "q", null, new byte[1]);
                keeping.basicPublish("", "q", null, new byte[2]);
                keeping.basicConsume("q", false, (tag, delivery) -> {}, tag -> {});
                Channel idle = connection.createChannel();
                AMQP.Channel.Close reason =
                        (AMQP.Channel.Close) closed.get(25, TimeUnit.SECONDS).getReason();
                assertThat(reason.getReplyCode()).isEqualTo(406);
                assertThat(reason.getReplyText())
                        .isEqualTo(
                                "PRECONDITION_FAILED - delivery acknowledgement on channel 1 timed out. Timeout value"
                                        + " used: 300 ms. This timeout value can be configured, see consumers doc guide to learn"
                                        + " more");
                assertThat(reason.getClassId()).isZero();
                assertThat(reason.getMethodId()).isZero();
                Awaitility.await()
                        .untilAsserted(() -> assertThat(idle.messageCount("q")).isEqualTo(2));
                GetResponse got = idle.basicGet("q", true);
                assertThat(got.getEnvelope().isRedeliver()).isTrue();
            }
        }
    }

    @Test
    @Timeout(120)
    void aChannelThatSettlesInTimeStaysOpen() throws Exception {
        // Long enough that a pause of the machine is not taken for an unsettled delivery.
        long timeoutMillis = 5_000;
        try (MemoryBroker broker = new MemoryBroker(1, 0, timeoutMillis)) {
            ConnectionFactory factory = new ConnectionFactory();
            factory.setPort(broker.port);
            factory.setHost("127.0.0.1");
            try (Connection connection = factory.newConnection()) {
                Channel channel = connection.createChannel();
                channel.queueDeclare("q", false, false, false, Map.of());
                long start = System.nanoTime();
                long last = 0;
                while (System.nanoTime() - start < TimeUnit.MILLISECONDS.toNanos(timeoutMillis + timeoutMillis / 3)) {
                    channel.basicPublish("", "q", null, new byte[1]);
                    GetResponse got = channel.basicGet("q", false);
                    if (last > 0) {
                        channel.basicAck(last, false);
                    }
                    last = got.getEnvelope().getDeliveryTag();
                }
                channel.basicAck(last, false);
                assertThat(channel.messageCount("q")).isZero();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"6000, 200, 90000, 200", "100, 90000, 600, 600"})
    void theLowerTimeoutOfPolicyAndArgumentReplacesThatOfTheNode(long node, long policy, long argument, long used)
            throws Exception {
        try (MemoryBroker broker = new MemoryBroker(1, 0, node)) {
            broker.definitions.agree(new DefinitionChange.PutPolicy(new PolicyDefinition(
                    new VhostName("/"), "p", "^q", ApplyTo.QUEUES, 0, Map.of("consumer-timeout", policy))));
            ConnectionFactory factory = new ConnectionFactory();
            factory.setPort(broker.port);
            factory.setHost("127.0.0.1");
            try (Connection connection = factory.newConnection()) {
                Channel channel = connection.createChannel();
                CompletableFuture<ShutdownSignalException> closed = new CompletableFuture<>();
                channel.addShutdownListener(closed::complete);
                channel.queueDeclare("patient", false, false, false, Map.of("x-consumer-timeout", 0));
                channel.queueDeclare("q", false, false, false, Map.of("x-consumer-timeout", argument));
                for (String queue : List.of("patient", "q")) {
                    channel.basicPublish("", queue, null, new byte[1]);
                    channel.basicConsume(queue, false, (tag, delivery) -> {}, tag -> {});
                }
                assertThat(closed.get(25, TimeUnit.SECONDS)).hasMessageContaining("used: " + used + " ms");
            }
        }
    }
}
